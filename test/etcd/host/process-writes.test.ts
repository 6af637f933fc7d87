import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { openHost } from '../../../src/etcd/discovery/host-files.ts';
import { watchProcessWrites } from '../../../src/etcd/host/disk-writers.ts';

const root = mkdtempSync(join(tmpdir(), 'etcdoc-writes-'));
afterAll(() => rmSync(root, { recursive: true, force: true }));

function writeProcess(pid: number, name: string, parent: number, bytes: number): void {
  const directory = join(root, 'proc', String(pid));
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, 'stat'), `${pid} (${name}) S ${parent} 1 1 0`);
  writeFileSync(join(directory, 'io'), `read_bytes: 1\nwrite_bytes: ${bytes}\ncancelled_write_bytes: 0\n`);
}

test("does not attribute a child's earlier writes to its parent when it exits", async () => {
  const watch = watchProcessWrites(openHost(root), new AbortController().signal);
  writeProcess(4_000_001, 'a) b (shell', 1, 10);
  writeProcess(4_000_002, 'backup', 4_000_001, 5000);
  writeProcess(4_000_003, 'idle', 1, 7);
  writeProcess(4_000_005, 'shell', 4_000_003, 30);
  writeProcess(4_000_006, 'copy', 4_000_005, 900);
  await watch.read();
  writeProcess(4_000_002, 'backup', 4_000_001, 5600);
  writeProcess(4_000_004, 'new', 1, 40);
  await watch.read();
  // The kernel adds an exited child's bytes to its parent: the 5600 already counted, and 100 more.
  rmSync(join(root, 'proc/4000002'), { recursive: true });
  writeProcess(4_000_001, 'a) b (shell', 1, 10 + 5700);
  for (const pid of [4_000_005, 4_000_006]) rmSync(join(root, `proc/${pid}`), { recursive: true });
  writeProcess(4_000_003, 'idle', 1, 7 + 30 + 900);
  await watch.read();
  await watch.read();
  expect(watch.writers()).toEqual([
    { pid: 4_000_002, name: 'backup', bytes: 600 },
    { pid: 4_000_001, name: 'a) b (shell', bytes: 100 },
    { pid: 4_000_004, name: 'new', bytes: 40 },
  ]);
});
