import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { createCallQueue, HungError } from '../../src/system/guarded-fs/call-queue.ts';
import { findFileSystem } from '../../src/system/guarded-fs/file-systems.ts';
import { canBlockOn, guardedFs, runBlockingReads } from '../../src/system/guarded-fs/guarded-fs.ts';
import { startHelper } from '../../src/system/guarded-fs/helper-process.ts';

const toSourcePath = (path: string) => join(import.meta.dirname, '../../src', path);

function makeDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-guarded-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return directory;
}

/** The root of a process that has an NFS mount at /nfs, and a link to it. */
function makeRootWithNfs(): string {
  const proc = join(makeDirectory(), 'proc/7');
  mkdirSync(join(proc, 'root'), { recursive: true });
  writeFileSync(join(proc, 'mountinfo'), '1 0 250:1 / / rw - ext4 /dev/a rw\n2 1 0:999 / /nfs rw - nfs4 b:/ rw\n');
  symlinkSync('nfs/etcd', join(proc, 'root/link'));
  return join(proc, 'root');
}

test('a hang blocks one call, fails the others without a wait, and ends when that call returns', async () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  onTestFinished(() => void vi.useRealTimers());
  const queue = createCallQueue();
  const blocked = Promise.withResolvers<number>();
  const [other, onLate, cleanUp] = [vi.fn(async () => 1), vi.fn(), vi.fn(async () => {})];
  const results = Promise.allSettled([queue.run('/a', () => blocked.promise, onLate), queue.run('/b', other)]);
  queue.cleanUp('/c', cleanUp);
  vi.advanceTimersByTime(2000);
  expect(await results).toMatchObject([{ reason: expect.any(HungError) }, { reason: expect.any(HungError) }]);
  await expect(queue.run('/b', other)).rejects.toThrow('the file system of /b is not responding');
  expect(queue.getHang()?.path).toBe('/a');
  expect([other, cleanUp].map(({ mock }) => mock.calls.length)).toEqual([0, 0]);

  blocked.resolve(7);
  await new Promise(setImmediate);
  expect(onLate).toHaveBeenCalledWith(7);
  expect(cleanUp).toHaveBeenCalledOnce();
  expect(await queue.run('/b', other)).toBe(1);
});

test('the process exits with its code while a thread is blocked', async () => {
  const fifo = join(makeDirectory(), 'fifo');
  execFileSync('mkfifo', [fifo]);
  const script = `
    import { open } from 'node:fs/promises';
    import { guardRead } from ${JSON.stringify(toSourcePath('system/guarded-fs/guarded-fs.ts'))};
    process.on('exit', () => console.log('cleaned up'));
    guardRead('/', () => open(${JSON.stringify(fifo)})).catch(() => process.exit(5));`;
  writeFileSync(`${fifo}.mjs`, script);
  const child = spawn(process.execPath, [`${fifo}.mjs`]);
  onTestFinished(() => void child.kill('SIGKILL'));
  const [output, [code]] = await Promise.all([child.stdout.toArray(), once(child, 'exit')]);
  expect([code, output.join('')]).toEqual([5, 'cleaned up\n']);
});

test('a pipe is refused instead of awaited', async () => {
  const fifo = join(makeDirectory(), 'fifo');
  execFileSync('mkfifo', [fifo]);
  await expect(guardedFs.open(fifo)).rejects.toThrow('is not a regular file');
});

test('a remote file system is recognized from the mount table, also behind a link', () => {
  const root = makeRootWithNfs();
  expect(findFileSystem(join(root, 'var/lib/etcd'))).toMatchObject({ mountPoint: '/', isRemote: false });
  expect(findFileSystem(join(root, 'link/member'))).toMatchObject({ mountPoint: '/nfs', isRemote: true });
});

test('synchronous code reads a remote file system only after a probe', async () => {
  const root = makeRootWithNfs();
  const attempts: boolean[][] = [];
  await runBlockingReads(() => attempts.push([canBlockOn(join(root, 'etc')), canBlockOn(join(root, 'nfs/etcd'))]));
  expect(attempts).toEqual([
    [true, false],
    [true, true],
  ]);
});

test('the helper process passes on bytes and error codes, and its calls fail once it is gone', async () => {
  const directory = makeDirectory();
  writeFileSync(join(directory, 'file'), Buffer.from([0, 255, 10, 13]));
  const exited = Promise.withResolvers<void>();
  const calls = (await startHelper(exited.resolve, [toSourcePath('cli/main.ts'), '--file-helper'])) ?? expect.fail();
  expect(await calls.list(directory)).toEqual(['file']);
  await expect(calls.stat(join(directory, 'none'))).rejects.toMatchObject({ code: 'ENOENT' });
  const buffer = Buffer.alloc(8);
  const count = await calls.read(await calls.open(join(directory, 'file')), buffer, 1);
  expect([...buffer.subarray(0, count)]).toEqual([255, 10, 13]);

  process.kill(Number((await calls.realpath('/proc/self')).split('/')[2]), 'SIGKILL');
  await exited.promise;
  await expect(calls.list(directory)).rejects.toThrow('has exited');
});
