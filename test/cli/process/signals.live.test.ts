import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { resolveProgramCommand } from '../../../lab/program/program.ts';
import { openTerminal } from '../../../lab/terminal/terminal.ts';
import { eventually } from '../../../lab/wait.ts';

let directory = '';
let recorder = 0;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'etcdoc-hang-up-'));
});
afterEach(() => {
  if (isRunning()) process.kill(recorder, 'SIGKILL');
  rmSync(directory, { recursive: true, force: true });
});

/** A zombie counts as exited, because a container can lack an init process that reaps orphans. */
function isRunning(): boolean {
  const stat = `/proc/${recorder}/stat`;
  return recorder > 0 && existsSync(stat) && !/\) [ZX] /.test(readFileSync(stat, 'utf8'));
}

const toPath = (name: string) => join(directory, name);
const countSamples = () => readFileSync(toPath('r.ndjson'), 'utf8').split('{"sample"').length - 1;

/** Records in the background, then closes the terminal: the shell exits, and the kernel sends SIGHUP. */
async function recordUntilTheTerminalCloses(before: string): Promise<number> {
  const script = `${before} "$@" & echo $! > pid; wait`;
  const flags = ['-d', '0.5', '--endpoints', 'http://127.0.0.1:1'];
  const args = ['-c', script, 'sh', ...(await resolveProgramCommand('record', 'r.ndjson', ...flags))];
  const terminal = openTerminal('sh', args, { cwd: directory });
  try {
    const hasStarted = () => existsSync(toPath('pid')) && existsSync(toPath('r.ndjson')) && countSamples() >= 2;
    await eventually(hasStarted, { label: 'two samples' });
    recorder = Number(readFileSync(toPath('pid'), 'utf8'));
    expect(isRunning()).toBe(true);
  } finally {
    await terminal.close();
  }
  return countSamples();
}

test('a recording under nohup continues when its terminal closes', async () => {
  const before = await recordUntilTheTerminalCloses('nohup');
  const failFast = () => {
    if (!isRunning()) throw new Error('the recording has ended');
  };
  await eventually(() => countSamples() >= before + 3, { label: 'samples after it', failFast });
  process.kill(recorder, 'SIGTERM');
  await eventually(() => !isRunning(), { label: 'its end' });
  expect(readFileSync(toPath('nohup.out'), 'utf8')).toMatch(/^r\.ndjson: \d+ samples, \d+ bytes$/m);
});

test('without nohup a recording exits when its terminal closes', async () => {
  await recordUntilTheTerminalCloses('');
  await eventually(() => !isRunning(), { label: 'its end' });
  expect(readFileSync(toPath('r.ndjson'), 'utf8')).toMatch(/\n$/);
});
