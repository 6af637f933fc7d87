import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { eventually } from '../../../lab/wait.ts';
import { readPolledFile } from '../../../src/etcd/host/kernel-files.ts';

test('a file that stays open gives current and complete text', async () => {
  const first = readPolledFile('/proc/uptime');
  await eventually(() => readPolledFile('/proc/uptime') !== first);
  const lines = readFileSync('/proc/vmstat', 'utf8').split('\n').length;
  for (let poll = 0; poll < 2; poll += 1) expect(readPolledFile('/proc/vmstat')?.split('\n')).toHaveLength(lines);
});

test('the file of a process that has exited is unreadable', async () => {
  const child = spawn('sleep', ['600']);
  onTestFinished(() => void child.kill());
  expect(readPolledFile(`/proc/${child.pid}/stat`)).toContain(`${child.pid} (`);
  child.kill();
  await once(child, 'exit');
  expect(readPolledFile(`/proc/${child.pid}/stat`)).toBeUndefined();
});
