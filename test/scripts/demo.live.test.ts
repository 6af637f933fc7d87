import { spawn } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { canSimulateDisk } from '../../lab/inject/delay-fsync.ts';
import { countRespondingMembers } from '../../lab/terminal/screen-queries.ts';
import { openTerminal } from '../../lab/terminal/terminal.ts';
import { eventually } from '../../lab/wait.ts';
import { canKeepDataInMemory } from '../../scripts/shared/data-in-memory.ts';
import { writeLenientConfig } from '../cli/check/run-check.ts';

const root = join(import.meta.dirname, '../..');
const demo = [join(root, 'scripts/demo/main.ts')];
const makeMarkedEnv = (mark: string) => ({ ...process.env, DEMO_UNDER_TEST: mark });

test('without a terminal the demo prints three samples of a real cluster, exits 0 and leaves nothing', async () => {
  const mark = `batch-${process.pid}`;
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-demo-test-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  // The lenient config keeps the test machine's disk speed out of the result.
  const { code, stdout, stderr } = await run([...demo, '--config', writeLenientConfig(directory)], makeMarkedEnv(mark));
  expect({ code, stderr }).toMatchObject({ code: 0 });
  expect(stdout.match(/quorum 3\/3 ok/g)).toHaveLength(3);
  // A member's state ignores the config, and depends on the load of the test machine.
  for (const name of ['cp-1', 'cp-2', 'cp-3'])
    expect(stdout.match(new RegExp(`^${name} +(leader|follower) .* 3[.]`, 'gm'))).toHaveLength(3);
  expect(stderr).toMatch(/Starting three members of etcd 3\.\d+\.\d+ with mutual TLS on loopback/);
  if (canKeepDataInMemory() && (await canSimulateDisk())) expect(stdout).not.toContain('0.99 ms');
  expect(listMarkedProcesses(mark)).toEqual([]);
});

test('without an etcd binary, the demo prints a one-line notice and replays the recording', async () => {
  const empty = mkdtempSync(join(tmpdir(), 'etcdoc-demo-test-'));
  try {
    const env = { ...makeMarkedEnv('none'), PATH: empty, ETCDOC_LAB_CACHE: empty, ETCD_BIN: '' };
    const { code, stdout, stderr } = await run(demo, { ...env, ETCD_BIN_3_4: '', ETCD_BIN_3_5: '' });
    expect({ code, stderr }).toMatchObject({ code: 0 });
    expect(stderr.split('\n').filter((line) => line.startsWith('etcd was not found '))).toHaveLength(1);
    expect(stderr).toContain('Running etcdoc demo instead');
    expect(stdout.match(/DEMO RECORDING/g)).toHaveLength(4);
  } finally {
    rmSync(empty, { recursive: true, force: true });
  }
});

test('on a terminal the demo opens the UI; q and SIGTERM stop everything it started', async () => {
  for (const end of ['q', 'SIGTERM'] as const) {
    const mark = `${end}-${process.pid}`;
    const terminal = openTerminal(process.execPath, [...demo, '--window', '30s', '--after', '3600'], {
      env: makeMarkedEnv(mark),
    });
    try {
      await terminal.until((screen) => countRespondingMembers(screen) === 3, 'three members');
      expect(terminal.alternateScreen).toBe(true);
      expect(listMarkedProcesses(mark).length).toBeGreaterThan(4);
      const directories = listLabDirectories(mark);
      expect(directories.filter(existsSync)).not.toEqual([]);
      if (end === 'q') terminal.send('q');
      else terminal.kill('SIGTERM');
      await terminal.exited;
      await terminal.until(() => !terminal.alternateScreen && !terminal.cursorHidden, 'the main screen');
      await eventually(() => listMarkedProcesses(mark).length === 0, { label: 'nothing left' });
      expect(directories.filter(existsSync)).toEqual([]);
    } finally {
      await terminal.close();
    }
  }
});

/** Lab directories named in the command lines of processes that carry the mark. */
function listLabDirectories(mark: string): string[] {
  const lines = listMarkedProcesses(mark).map((pid) => readProcessFile(pid, 'cmdline'));
  return [...new Set(lines.flatMap((line) => /\/[^\0=]*etcdoc-lab-\w+/.exec(line) ?? []))];
}

/** Processes that inherited the mark in their environment. */
function listMarkedProcesses(mark: string): string[] {
  const pids = readdirSync('/proc').filter((name) => /^\d+$/.test(name));
  return pids.filter((pid) => readProcessFile(pid, 'environ').includes(`DEMO_UNDER_TEST=${mark}`));
}

/** Returns an empty string if the process has exited or belongs to another user. */
function readProcessFile(pid: string, name: string): string {
  try {
    return readFileSync(`/proc/${pid}/${name}`, 'utf8');
  } catch {
    return '';
  }
}

function run(args: readonly string[], env: NodeJS.ProcessEnv) {
  return new Promise<{ code: number | null; stdout: string; stderr: string }>((resolve, reject) => {
    const child = spawn(process.execPath, args, { env, stdio: ['ignore', 'pipe', 'pipe'] });
    let stdout = '';
    let stderr = '';
    child.stdout.on('data', (data) => {
      stdout += data;
    });
    child.stderr.on('data', (data) => {
      stderr += data;
    });
    child.once('error', reject);
    child.once('close', (code) => resolve({ code, stdout, stderr }));
  });
}
