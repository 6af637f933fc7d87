import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { readSecret } from '../../src/system/credential-file.ts';
import { getErrnoCode } from '../../src/system/errno.ts';
import { createCallQueue, HungError } from '../../src/system/guarded-fs/call-queue.ts';
import { deferredFs, runDeferredReads, startMonitoring } from '../../src/system/guarded-fs/deferred-fs.ts';
import { threadCalls } from '../../src/system/guarded-fs/file-calls.ts';
import { findFileSystem, isRiskyPath } from '../../src/system/guarded-fs/file-systems.ts';
import { callWithDeadline, guardedFs, listHangs } from '../../src/system/guarded-fs/guarded-fs.ts';
import { startHelper } from '../../src/system/guarded-fs/helper-process.ts';
import { watchFiles } from '../../src/system/watched-files.ts';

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
  void queue.runEventually('/c', cleanUp);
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

test('a remote file system is recognized from the mount table, also behind a link', async () => {
  const root = makeRootWithNfs();
  expect(await findFileSystem(join(root, 'var/lib/etcd'))).toMatchObject({ mountPoint: '/', isRemote: false });
  expect(await findFileSystem(join(root, 'link/member'))).toMatchObject({ mountPoint: '/nfs', isRemote: true });
});

test('before monitoring starts, only reads of a remote file system are deferred', () => {
  const root = makeRootWithNfs();
  expect(['etc', 'nfs/etcd', 'link'].map((path) => isRiskyPath(join(root, path)))).toEqual([false, true, true]);
});

test('deferred reads have the results and error codes of direct ones', async () => {
  const directory = makeDirectory();
  writeFileSync(join(directory, 'file'), 'text');
  writeFileSync(join(directory, 'large'), Buffer.alloc(2 ** 20 + 1));
  execFileSync('mkfifo', [join(directory, 'pipe')]);
  for (const target of ['file', 'none', 'to-loop'])
    symlinkSync(target, join(directory, `to-${target.replace('to-', '')}`));
  let rounds = 0;
  const readAll = () => {
    rounds += 1;
    return ['.', 'none', ...deferredFs.list(directory)].flatMap((name) =>
      Object.entries(deferredFs).map(([call, read]) => {
        try {
          return [name, call, read(join(directory, name), 1)];
        } catch (error) {
          return [name, call, getErrnoCode(error)];
        }
      }),
    );
  };
  const direct = await runDeferredReads(readAll);
  expect(rounds).toBe(1);
  using _ = startMonitoring();
  const requests = new Map();
  expect(await runDeferredReads(readAll, requests)).toEqual(direct);
  // One round asks for the names, one for their files, and the last has everything.
  expect(rounds).toBe(1 + 3);
  expect(await runDeferredReads(readAll, requests)).toEqual(direct);
  expect(rounds).toBe(1 + 3 + 1);
});

test('a periodic read that ran during start-up needs one round afterwards', async () => {
  const directory = makeDirectory();
  const path = join(directory, 'file');
  writeFileSync(path, 'old');
  const read = vi.fn(() =>
    deferredFs.list(directory).map((name) => `${deferredFs.readFile(join(directory, name), 1)}`),
  );
  const requests = new Map();
  expect(await runDeferredReads(read, requests)).toEqual(['old']);
  using _ = startMonitoring();
  writeFileSync(path, 'new');
  expect(await runDeferredReads(read, requests)).toEqual(['new']);
  expect(read).toHaveBeenCalledTimes(2);
});

test('one call answers the reads in an absent directory, until the directory appears', async () => {
  const directory = join(makeDirectory(), 'units');
  const read = () => ['a', 'b', 'c', 'd'].filter((name) => deferredFs.stat(join(directory, name)));
  const stat = vi.spyOn(threadCalls, 'stat');
  onTestFinished(() => stat.mockRestore());
  const requests = new Map();
  await runDeferredReads(read, requests);
  using _ = startMonitoring();
  expect(await runDeferredReads(read, requests)).toEqual([]);
  expect(stat.mock.calls.map(([path]) => path)).toEqual([directory]);
  mkdirSync(directory);
  writeFileSync(join(directory, 'c'), '');
  expect(await runDeferredReads(read, requests)).toEqual(['c']);
});

test('a hang keeps the last token and watched value, and is not reported for an unrelated disk', async () => {
  const root = makeRootWithNfs();
  const path = join(root, 'token');
  writeFileSync(path, 'old');
  const read = () => readSecret({ path }, 'token');
  const watched = watchFiles([path], read);
  writeFileSync(path, 'newer');
  const blocked = Promise.withResolvers<void>();
  onTestFinished(() => blocked.resolve());
  await expect(callWithDeadline(path, () => blocked.promise)).rejects.toThrow(HungError);

  await watched.refresh();
  expect([watched.current(), watched.problem(), await runDeferredReads(read)]).toEqual(['old', undefined, 'old']);
  expect(await listHangs()).toEqual([]);

  blocked.resolve();
  await new Promise(setImmediate);
  await watched.refresh();
  expect(watched.current()).toBe('newer');
});

test('after many restarts of etcd, a hang keeps the token of its current process and a configured one', async () => {
  const save = (directory: string) => {
    mkdirSync(directory, { recursive: true });
    const path = join(directory, 'token');
    writeFileSync(path, 'secret');
    readSecret({ path }, 'token');
    return path;
  };
  const directory = makeDirectory();
  const configured = save(directory);
  const ofProcesses = Array.from({ length: 100 }, (_, pid) => save(join(directory, `proc/${pid}/root`)));
  const readDuringHang = (path = '') => {
    using _ = vi.spyOn(deferredFs, 'readFile').mockImplementation(() => {
      throw new HungError(path);
    });
    return readSecret({ path }, 'token');
  };
  expect([configured, ofProcesses.at(-1)].map(readDuringHang)).toEqual(['secret', 'secret']);
  expect(() => readDuringHang(ofProcesses[0])).toThrow('is not responding');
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

  await calls.write(await calls.create(join(directory, 'new')), Buffer.from([0, 255]));
  expect([...(await calls.readFile(join(directory, 'new'), 1))]).toEqual([0, 255]);

  process.kill(Number((await calls.realpath('/proc/self')).split('/')[2]), 'SIGKILL');
  await exited.promise;
  await expect(calls.list(directory)).rejects.toThrow('has exited');
});
