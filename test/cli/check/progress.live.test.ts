import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { resolveProgramCommand } from '../../../lab/program/program.ts';
import { openProgram } from '../../../lab/terminal/program.ts';
import { openTerminal } from '../../../lab/terminal/terminal.ts';

const directory = mkdtempSync(join(tmpdir(), 'etcdoc-check-'));
const emptyHomeEnv = { HOME: '/nonexistent', XDG_CONFIG_HOME: '/nonexistent' };
let cluster: LabCluster;
beforeAll(async () => {
  cluster = await startCluster({ members: 1 });
});
afterAll(async () => {
  await cluster?.stop();
  rmSync(directory, { recursive: true, force: true });
});

/** The last line of the report on a terminal. */
const lastLine = 'Run etcdoc check -v for details.';

test('on a terminal, shows a one-line countdown and clears it before the report', async () => {
  const args = ['check', '--window', '3', '--endpoints', cluster.endpoints[0] ?? ''];
  const terminal = await openProgram(args, { env: emptyHomeEnv, rows: 60 });
  try {
    const { code } = await terminal.exited;
    expect([0, 1]).toContain(code);
    const screen = terminal.screen();
    expect(screen).toMatch(/^(HEALTHY|DEGRADED|UNHEALTHY): /);
    expect(screen).toContain(lastLine);
    expect(screen).not.toContain('measuring');
    // The raw output still has the progress line, which a stalled test could miss on the screen.
    expect(terminal.takeOutput()).toMatch(/measuring: sample 2 of 2, \d s left/);
    expect(terminal.cell(0, 0).defaultColor).toBe(false);
    expect(terminal.cursorHidden || terminal.alternateScreen).toBe(false);
  } finally {
    await terminal.close();
  }
});

test('with the report in a file the progress stays on the terminal', async () => {
  const file = join(directory, 'report.txt');
  const program = (await resolveProgramCommand()).map((word) => `"${word}"`).join(' ');
  const command = `${program} check --window 2 --endpoints ${cluster.endpoints[0]} > ${file}; echo ended`;
  const terminal = openTerminal('/bin/sh', ['-c', command], { env: emptyHomeEnv });
  try {
    const screen = await terminal.until((screen) => screen.includes('ended'), 'the end');
    expect(screen).not.toContain('measuring');
    expect(terminal.takeOutput()).toMatch(/measuring: sample \d of 2/);
    const report = readFileSync(file, 'utf8');
    expect(report).toMatch(/^(HEALTHY|DEGRADED|UNHEALTHY): /);
    expect(report).not.toMatch(/measuring|\r/);
    expect(report).not.toContain('\x1b');
  } finally {
    await terminal.close();
  }
});

test.each([
  ['NO_COLOR', { NO_COLOR: '1' }, []],
  ['--color never', {}, ['--color', 'never']],
])('%s: no colour', async (_, env, flags) => {
  const args = ['check', '--window', '0.5', '--endpoints', cluster.endpoints[0] ?? '', ...flags];
  const terminal = await openProgram(args, { env: { ...emptyHomeEnv, ...env }, rows: 60 });
  try {
    await terminal.exited;
    expect(terminal.screen()).toContain(lastLine);
    expect(terminal.takeOutput()).not.toContain('\x1b[');
  } finally {
    await terminal.close();
  }
});

test('does not overwrite lines on a dumb terminal', async () => {
  const args = ['check', '--window', '0.5', '--endpoints', cluster.endpoints[0] ?? ''];
  const terminal = await openProgram(args, { env: { ...emptyHomeEnv, TERM: 'dumb' }, rows: 60 });
  try {
    await terminal.exited;
    expect(terminal.screen()).toContain(lastLine);
    const output = terminal.takeOutput();
    expect(output).not.toMatch(/measuring|\r[^\n]/);
    expect(output).not.toContain('\x1b');
  } finally {
    await terminal.close();
  }
});
