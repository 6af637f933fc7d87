import { execFileSync, spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { findFreePort } from '../../../lab/cluster/ports.ts';
import { resolveProgramCommand } from '../../../lab/program/program.ts';
import { eventually } from '../../../lab/wait.ts';

/**
 * A file size limit simulates a full disk.
 * The kernel truncates a write in the same way, and the test can lift the limit without root.
 */
const limit = 1024;

test('writes complete lines once a full disk has space again', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-full-'));
  const file = join(directory, 'lines');
  const listen = `127.0.0.1:${await findFreePort()}`;
  const daemon = await resolveProgramCommand('serve', '--listen', listen);
  const flags = ['--endpoints', 'http://127.0.0.1:1', '--interval', '0.5', '--repeat', '1', '--boot-wait', '0'];
  const script = `ulimit -S -f 1; exec "$@" > ${file}`;
  const child = spawn('bash', ['-c', script, 'bash', ...daemon, ...flags], {
    env: { PATH: process.env.PATH, HOME: '/nonexistent', ETCDOC_HOST_ROOT: directory },
    stdio: 'ignore',
  });
  const ended = new Promise((resolve) => child.on('exit', resolve));
  const stuckSeconds = async () => {
    const text = await (await fetch(`http://${listen}/metrics`)).text();
    return Number(/^etcdoc_lines_stuck_seconds (\S+)$/m.exec(text)?.[1]);
  };
  try {
    await eventually(async () => (await stuckSeconds()) > 1.5, { label: 'lines that are stuck' });
    expect(statSync(file).size).toBe(limit);

    execFileSync('prlimit', ['--pid', String(child.pid), '--fsize=unlimited:']);
    await eventually(async () => (await stuckSeconds()) === 0, { label: 'lines that go out again' });
    child.kill('SIGTERM');
    expect(await ended).toBe(0);
    const lines = readFileSync(file, 'utf8').trimEnd().split('\n');
    const messages = lines.map((line) => JSON.parse(line).msg);
    expect(messages.slice(0, 3)).toEqual(['ETCD_START', 'ETCD_ALERT', 'ETCD_HEARTBEAT']);
    expect(messages.at(-1)).toBe('ETCD_STOP');
  } finally {
    child.kill('SIGKILL');
    rmSync(directory, { recursive: true, force: true });
  }
});
