import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, describe, expect, onTestFinished, test } from 'vitest';
import { runProgram } from '../../../lab/program/program.ts';
import { sampleCluster } from '../../../lab/samples/samples.ts';
import { eventually } from '../../../lab/wait.ts';
import { writeHistoryReport } from '../../../src/cli/run/top/history-report.ts';
import { openReportFile } from '../../../src/cli/run/top/report-file.ts';
import { createSavedFiles } from '../../../src/cli/run/top/saved-files.ts';
import { openRecorder } from '../../../src/collector/recording/recorder.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import { simulateReboots } from '../../model/maintenance/rolling-reboot.ts';

const cwd = mkdtempSync(join(tmpdir(), 'etcdoc-report-'));
afterAll(() => rmSync(cwd, { recursive: true }));

const nodes = resolve('test/fixtures/recordings/maintenance/node-maintenance.ndjson.gz');
const short = resolve('test/fixtures/recordings/basics/healthy-3.ndjson.gz');
const read = (name: string): string => readFileSync(join(cwd, name), 'utf8');

/** Two quiet minutes; then each minute a node is cordoned for 40 seconds, and down for 20 of them. */
const planReboot = (start: number) => ({ cordoned: start, down: start + 10, back: start + 30, uncordoned: start + 40 });
const maintenance = simulateReboots(298, { b: planReboot(120), c: planReboot(180), a: planReboot(240) });

describe('etcdoc report', () => {
  test('covers the requested time range, in UTC', async () => {
    const range = ['--from', '2026-12-22T20:07:20+01:00', '--to', '2026-12-22T19:09:00Z'];
    const { code, stdout } = await runProgram(['report', nodes, '-o', 'md', ...range], { env: { TZ: 'Asia/Tokyo' } });
    expect(code).toBe(0);
    expect(stdout).toMatch(
      /^# etcd from 2026-12-22 19:07:2\d to 19:08:5\d UTC\n\n.*; cp-1 restarted etcd as planned\./,
    );
    expect(stdout).toContain('| cp-2 | never |');
    expect(stdout).not.toContain('etcd restarted on cp-2');
  });

  test.each([
    [['--from', '19:04', '--to', '19:04:30'], /from 2026-12-22 19:04:0\d to 19:04:(2\d|30) UTC/],
    [['--from', '19:00', '--to', '19:05Z'], /from 2026-12-22 19:03:45 to 19:0(4:5\d|5:00) UTC/],
    [['--from', '2026-12-22T19:04:00Z', '--to', '19:05'], /from 2026-12-22 19:04:0\d to 19:0(4:5\d|5:00) UTC/],
  ])("parses a time of day as printed, regardless of the host's time zone: %j", async (range, wanted) => {
    const { stdout } = await runProgram(['report', nodes, ...range], { env: { TZ: 'Asia/Tokyo' } });
    expect(stdout).toMatch(wanted);
  });

  test('counts an age from the end of the recording', async () => {
    expect((await runProgram(['report', nodes, '--since', '1m'])).stdout).toMatch(/ 19:08:2\d to 19:09:26 UTC/);
  });

  test('finds the time of day in a recording that goes past midnight', async () => {
    const recorder = await openRecorder(join(cwd, 'night.ndjson'));
    const shiftMs = (9 * 60 + 58) * 60_000;
    for (const sample of maintenance) recorder.write({ ...sample, at: sample.at + shiftMs });
    await recorder.close();
    const { stdout } = await runProgram(['report', recorder.path, '--from', '23:59', '--to', '0:01']);
    expect(stdout).toContain('61 samples');
  });

  test('reads all files of a recording', async () => {
    const recorder = await openRecorder(join(cwd, 'parts.ndjson'), { maxBytes: 50_000 });
    maintenance.forEach(recorder.write);
    await recorder.close();
    expect(recorder.files()).toBeGreaterThan(1);
    expect((await runProgram(['report', recorder.path])).stdout).toContain('150 samples');
  });
});

test.each([
  ['cannot read the recording', ['report', 'missing']],
  ['not an etcdoc recording', ['report', 'taken.md']],
  ['invalid time', ['report', nodes, '--from', 'noon']],
  ['invalid time', ['report', nodes, '--from', '5']],
  ['invalid time', ['report', nodes, '--to', '24:30']],
  ['later than --to', ['report', nodes, '--from', '19:08', '--to', '19:05']],
  ['the recording ends at', ['report', short, '--from', '2030-01-01']],
  ['the recording starts at', ['report', nodes, '--to', '2020-01-01']],
  ['later than --to', ['report', nodes, '--from', '2030-01-01', '--to', '2020-01-01']],
  ['has an unknown extension', ['top', '--replay', nodes, '--report', 'a.pdf']],
  ['already', ['top', '--replay', nodes, '--report', 'taken.md']],
  ['cannot read the recording', ['top', '--replay', 'missing', '--report', 'never.md']],
])('bad input gives a one-line error: %s', async (words, args) => {
  writeFileSync(join(cwd, 'taken.md'), 'mine\n');
  const result = await runProgram(args, { cwd });
  expect(result).toEqual({ code: 2, stdout: '', stderr: expect.stringMatching(`^etcdoc: .*${words}.*\n$`) });
  expect([read('taken.md'), existsSync(join(cwd, 'never.md'))]).toEqual(['mine\n', false]);
});

describe('top --report', () => {
  test('writes an owner-only file when top exits', async () => {
    const { stderr } = await runProgram(['top', '-b', '--replay', nodes, '--report', 'end.html'], { cwd });
    expect(stderr).toBe('etcdoc: wrote the report end.html\n');
    expect(read('end.html')).toContain('cp-1 and cp-2 restarted etcd as planned');
    expect(statSync(join(cwd, 'end.html')).mode & 0o777).toBe(0o600);
  });

  test.each(['SIGINT', 'SIGTERM'] as const)('writes the report when stopped by %s', async (killSignal) => {
    const stop = new AbortController();
    const options = { cwd, killSignal, signal: stop.signal, onStdout: () => stop.abort() };
    const { code } = await runProgram(['top', '-b', '--replay', nodes, '--report', `${killSignal}.txt`], options);
    expect(code).toBeNull();
    expect(read(`${killSignal}.txt`)).toContain('Accuracy');
  });

  test('writes once at the end of a maintenance', async () => {
    const messages: string[] = [];
    const file = await openReportFile(join(cwd, 'each.md'), undefined);
    onTestFinished(async () => void (await file.close()));
    maintenance.forEach(file.wrapMonitor(createMonitor({ windowSeconds: 60 }), (text) => messages.push(text)).push);
    await eventually(() => messages.length > 0);
    expect(messages).toHaveLength(1);
    expect(read('each.md')).toContain('a, b and c rebooted as planned');
  });
});

test.each([
  ['all history', 50, '14:00:00 to 14:01:38'],
  ['the maintenance', 150, '14:01:00 to 14:04:58'],
])('the key writes %s without blocking the screen', async (_, count, time) => {
  const monitor = createMonitor({ windowSeconds: 60 });
  maintenance.slice(0, count).forEach(monitor.push);
  setImmediate(() => monitor.push(sampleCluster(2 * count)));
  const path = (
    await writeHistoryReport(
      monitor,
      createSavedFiles(() => {}),
    )
  ).replace('wrote ', '');
  onTestFinished(() => rmSync(path));
  expect(monitor.newest).toBe(count);
  expect(readFileSync(path, 'utf8')).toContain(time);
});

test.each([['report'], ['check', '--replay']])(
  '%s reads a truncated recording, and exits with 3',
  async (...command) => {
    writeFileSync(join(cwd, 'cut.ndjson.gz'), readFileSync(short).subarray(0, -100));
    const { code, stdout, stderr } = await runProgram([...command, 'cut.ndjson.gz'], { cwd });
    expect(stdout).toMatch(/^(?:Writes never stopped|HEALTHY)/);
    expect(stderr).toContain('the recording is truncated');
    expect(code).toBe(3);
  },
);
