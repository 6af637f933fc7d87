import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { pause, resume } from '../../../lab/inject/signals.ts';
import { pressAll } from '../../../lab/terminal/press.ts';
import {
  countRespondingMembers,
  isEventLogShown,
  isFrameShown,
  isHelpShown,
  readPauseLabel,
  readVerdict,
} from '../../../lab/terminal/screen-queries.ts';
import type { Terminal } from '../../../lab/terminal/terminal.ts';
import { readSamples } from '../../../src/collector/recording/read-samples.ts';
import { writeLenientConfig } from '../../cli/check/run-check.ts';
import { openTop } from '../top.ts';

const size = { columns: 120, rows: 40 };
let cluster: LabCluster;
beforeAll(async () => {
  cluster = await startCluster({ members: 3, tls: 'mtls' });
});
afterAll(() => cluster.stop());

/** True if the view is live and all members respond, regardless of disk health. */
const isLiveWithAllMembers = (screen: string) =>
  countRespondingMembers(screen) === 3 && / live /.test(screen.split('\n')[0] ?? '');

async function openLive(args: readonly string[] = [], cwd?: string): Promise<Terminal> {
  const { ca = '', cert = '', key = '' } = cluster.tls ?? {};
  const connection = ['--endpoints', cluster.endpoints[0] ?? '', '--cacert', ca, '--cert', cert, '--key', key];
  const terminal = await openTop([...connection, '-d', '0.5', ...args], cwd === undefined ? size : { ...size, cwd });
  await terminal.until(isLiveWithAllMembers, 'a live cluster');
  return terminal;
}

function createTestDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-live-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

test('ten live refreshes erase nothing and scroll nothing', async () => {
  const terminal = await openLive();
  terminal.takeOutput();
  let output = '';
  await terminal.until(
    () => {
      output += terminal.takeOutput();
      return output.split('\u001b[?2026l').length > 10;
    },
    'ten refreshes',
    30_000,
  );
  expect(['\u001b[J', '\u001b[2J', '\u001b[3J'].filter((sequence) => output.includes(sequence))).toEqual([]);
  expect(terminal.scrolls).toBe(0);
});

test('marking and recording a live session show on screen and in the file', async () => {
  const cwd = createTestDirectory();
  const terminal = await openLive([], cwd);
  await pressAll(terminal, [
    ['R', /recording to .*\.ndjson/],
    ['esc', (screen) => !/recording to /.test(screen) && /^.* recording \d[\d.]*[KM]? {2}live /.test(screen)],
    ['m', /marked: drain cp-2/, 'drain cp-2\r'],
    ['m', /marked: mark/, '\r'],
    ['l', (screen) => isEventLogShown(screen) && /m "drain cp-2"/.test(screen)],
    ['esc', isFrameShown],
    ['R', /recording stopped: .*\.ndjson, \d+ bytes/],
    ['space', (screen) => readPauseLabel(screen) !== undefined],
    ['[', (screen) => /^\d/.test(readPauseLabel(screen) ?? '')],
    ['L', isLiveWithAllMembers],
    ['+', /interval 1 s/],
    ['-', /interval 0\.5 s/],
  ]);
  const [file = ''] = readdirSync(cwd);
  expect(readFileSync(join(cwd, file), 'utf8')).toContain('drain cp-2');
  let samples = 0;
  for await (const { members } of readSamples(join(cwd, file))) {
    samples += 1;
    expect(members).toHaveLength(3);
  }
  expect(samples).toBeGreaterThan(0);
});

test('a diagnostic runs from the list, shows its verdict, and Esc goes back step by step', async () => {
  const terminal = await openLive();
  await pressAll(terminal, [
    ['D', /^Diagnostics$/m],
    ['g', /^> . {2}health/m],
    ['enter', /^Diagnostic: .*\n(OK|WARNING) /m],
    ['esc', /^Diagnostics\n[\s\S]*^> . {2}health/m],
    ['down', /^> . {2}writers/m],
    // The WAL of the queried member is on this host.
    ['enter', /^Diagnostic: Top writers +running[\s\S]*reading the WAL/m],
    ['esc', /^Diagnostics\n[\s\S]*^> . {2}writers/m],
    ['esc', isFrameShown],
  ]);
});

test('-n exits automatically with the verdict as the exit code', async () => {
  // Eight refreshes leave time to see the screen. The lenient config keeps disk speed out of the verdict.
  const terminal = await openLive(['-n', '8', '--config', writeLenientConfig(cluster.directory)]);
  expect(await terminal.exited).toMatchObject({ code: 0 });
  expect(terminal.alternateScreen).toBe(false);
});

test('reports a hung member and stays responsive', async () => {
  const terminal = await openLive();
  const [, , frozen] = cluster.members;
  if (frozen === undefined) throw new Error('three members were asked for');
  pause(frozen);
  try {
    await terminal.until((screen) => readVerdict(screen) === 'AT RISK', 'one member less');
    for (let round = 0; round < 5; round += 1) {
      await pressAll(terminal, [
        ['?', isHelpShown],
        ['esc', isFrameShown],
      ]);
    }
  } finally {
    resume(frozen);
  }
  await terminal.until(isLiveWithAllMembers, 'all members again');
});
