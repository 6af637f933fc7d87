import { join } from 'node:path';
import type { FindServers } from '../../../collector/background/local-servers.ts';
import { pickAnyServer } from '../../../collector/background/local-servers.ts';
import type { Watcher } from '../../../collector/background/watcher.ts';
import type { ClusterSample } from '../../../model/sample/sample.ts';
import { runDeferredReads } from '../../../system/guarded-fs/deferred-fs.ts';
import { guardedFs } from '../../../system/guarded-fs/guarded-fs.ts';

const listEveryMs = 60_000;

/**
 * Finds the newest file in the snapshot directory of RKE2 or K3s. Unlike `watchBackups`, it reads no snapshot, because
 * that would load etcd's disk.
 */
export function watchSnapshotFiles(findServers: FindServers): Watcher {
  let snapshotFileAt: number | undefined;
  let lastRunMono = Number.NEGATIVE_INFINITY;
  let isSearched = false;
  let directory: string | undefined;

  return {
    observe: ({ mono, clusterId }) => clusterId !== undefined && mono - lastRunMono >= listEveryMs,
    async run(sample) {
      lastRunMono = sample.mono;
      // A search reads all processes, so it is not repeated.
      if (!isSearched) directory = await findDirectory(findServers, sample);
      isSearched = true;
      if (directory !== undefined) snapshotFileAt = await findNewestTime(directory).catch(() => undefined);
    },
    report: () => (snapshotFileAt === undefined ? undefined : { snapshotFileAt }),
  };
}

async function findDirectory(findServers: FindServers, sample: ClusterSample): Promise<string | undefined> {
  const server = pickAnyServer(await findServers(sample), sample);
  if (server === undefined) return undefined;
  const { listBackupDirs, readBackupSettings } = await import('./settings.ts');
  const settings = await runDeferredReads(() => readBackupSettings(server.location));
  // An unreadable config can name another directory, and the default one would then hold only old files.
  return settings && runDeferredReads(() => listBackupDirs({ location: server.location }, settings).directories[0]);
}

/** RKE2 and K3s end each name with a Unix timestamp. A snapshot that is still being written ends in `.part`. */
async function findNewestTime(directory: string): Promise<number | undefined> {
  const files = (await guardedFs.list(directory)).flatMap((name) => {
    const [, seconds] = /-(\d{10})(?:\.zip)?$/.exec(name) ?? [];
    return seconds === undefined ? [] : { name, at: Number(seconds) * 1000 };
  });
  for (const { name, at } of files.sort((a, b) => b.at - a.at).slice(0, 10)) {
    const { isFile, size } = await guardedFs.stat(join(directory, name));
    if (isFile && size > 0) return at;
  }
  return undefined;
}
