import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { createWalWriter } from '../../../lab/files/wal-writer.ts';
import { makeSample } from '../../../lab/samples/samples.ts';
import { eventually } from '../../../lab/wait.ts';
import { requireDirectory } from '../../../src/cli/options/readable-files.ts';
import { openHost } from '../../../src/etcd/discovery/host-files.ts';
import { createLocalHosts } from '../../../src/etcd/host/local-hosts.ts';
import { createWalSampler } from '../../../src/etcd/wal/wal-sampler.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import { threadCalls } from '../../../src/system/guarded-fs/file-calls.ts';
import { listHangs } from '../../../src/system/guarded-fs/guarded-fs.ts';

test('a hung data directory is reported, its numbers become unknown, and everything recovers', async () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'etcdoc-hung-'));
  const etcd = createWalWriter(dataDir);
  mkdirSync(join(dataDir, 'member', 'snap'));
  const log = createWalSampler({ dataDir });
  const withHosts = createLocalHosts({ dataDir });
  const monitor = createMonitor({ windowSeconds: 60 });
  const blocked = Promise.withResolvers<number>();
  onTestFinished(() => {
    blocked.resolve(0);
    vi.restoreAllMocks();
    log.close();
    etcd.close();
    rmSync(dataDir, { recursive: true });
  });
  let seconds = 0;
  const poll = async () => {
    seconds += 5;
    const polled = makeSample({ seconds, members: { a: {} } });
    const members = polled.members.map((member) => ({ ...member, id: 'a1', metrics: undefined }));
    const sample = { ...(await withHosts({ ...polled, members })), writes: await log.read(3600, 'c1') };
    const finding = monitor.push(sample).findings.find(({ check }) => check === 'file-system-hung');
    return { diskBytes: sample.members[0]?.host?.diskBytes, writes: sample.writes, finding };
  };
  expect(await poll()).toMatchObject({ diskBytes: expect.any(Number), finding: undefined });

  const read = vi.spyOn(threadCalls, 'read').mockReturnValue(blocked.promise);
  expect((await poll()).writes.problem).toBe('the WAL cannot be read: its file system is not responding');
  const during = await poll();
  expect(during).toMatchObject({ diskBytes: undefined, finding: { severity: 'warning', subjectType: 'file' } });
  expect(during.finding?.text).toContain(`an access to ${dataDir}/member/wal/`);
  expect(read).toHaveBeenCalledOnce();
  // Synchronous calls do not touch the hung file system.
  expect(openHost().list(dataDir)).toEqual([]);
  expect(requireDirectory({ value: join(dataDir, 'none'), from: '--data-dir' }, '')).toBe(join(dataDir, 'none'));

  read.mockRestore();
  blocked.resolve(0);
  await eventually(async () => expect(await listHangs()).toEqual([]));
  await eventually(async () =>
    expect(await poll()).toMatchObject({ diskBytes: expect.any(Number), finding: undefined }),
  );
  etcd.put(1, '/a/a/1');
  expect((await poll()).writes.writers).toMatchObject([{ puts: 1 }]);
});
