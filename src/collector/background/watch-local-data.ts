import { join, relative } from 'node:path';
import { isSameDataDir } from '../../etcd/discovery/discover.ts';
import { existsOnHost, globHostFiles, openHost } from '../../etcd/discovery/host-files.ts';
import { readNextStart } from '../../etcd/discovery/next-start.ts';
import { canSeeProcesses } from '../../etcd/discovery/visibility.ts';
import { getDistributionProfile } from '../../model/commands/distributions.ts';
import { countRestarts, hasResponded, isWitnessed } from '../../model/sample/access.ts';
import type { AutoDiagnostics } from '../../model/sample/auto-diagnostics.ts';
import type { EmptyStart } from '../../model/sample/log-sample.ts';
import type { ClusterSample, MemberSample } from '../../model/sample/sample.ts';
import { runDeferredReads } from '../../system/guarded-fs/deferred-fs.ts';
import { guardedFs } from '../../system/guarded-fs/guarded-fs.ts';
import { shorten } from '../../util/shorten.ts';
import { type FindServers, type LocalServer, pickOwnServer } from './local-servers.ts';
import type { Watcher } from './watcher.ts';

/** Until then, a deliberate reinstall and a lost volume look alike. The logs that show it rarely last longer. */
const newDataMs = 86_400_000;

/**
 * Reads what the data of the local etcd says, once per start or outage: whether etcd created it on a host that had
 * some before, and, while no member responds, whether it lists any other member.
 */
export function watchLocalData(findServers: FindServers): Watcher {
  let [wanted, read] = ['', ''];
  let result: AutoDiagnostics | undefined;

  async function inspect(sample: ClusterSample, signal: AbortSignal): Promise<AutoDiagnostics | undefined> {
    const server = pickOwnServer(await findServers(sample), sample);
    if (server === undefined) return undefined;
    if (sample.members.some(hasOwnResponse)) {
      const emptyStart = await findEmptyStart(server, signal);
      return emptyStart && { emptyStart };
    }
    const { dataDir, visibility } = server.location;
    if (dataDir === undefined || !canSeeProcesses(visibility)) return undefined;
    const { readStoredMembers } = await import('../../etcd/data-history/read-history.ts');
    const members = await readStoredMembers(`${dataDir}/member/snap/db`);
    return members?.length === 1 && members[0]?.id === server.memberId ? { isOnlyMember: true } : undefined;
  }

  return {
    observe(sample) {
      wanted = sample.localNode === undefined ? '' : `${sample.members.some(hasOwnResponse)} ${countRestarts(sample)}`;
      return wanted !== read;
    },
    async run(sample, signal) {
      const state = wanted;
      result = await inspect(sample, signal).catch(() => undefined);
      read = state;
    },
    isPending: () => wanted !== read,
    report: ({ at }) => (wanted === read && at < (result?.emptyStart?.at ?? at) + newDataMs ? result : undefined),
  };
}

/** Returns the start at which etcd created a new cluster, if it had served on this host before. */
export async function findEmptyStart(server: LocalServer, signal: AbortSignal): Promise<EmptyStart | undefined> {
  const { location } = server;
  const { dataDir, root, walDir = `${dataDir}/member/wal` } = location;
  if (dataDir === undefined) return undefined;
  // Some file systems have no birth time. The other time is that of the last start or WAL file.
  const stat = await guardedFs.stat(walDir).catch(() => undefined);
  const createdAt = stat?.birthtimeMs || stat?.mtimeMs;
  if (!createdAt || Date.now() > createdAt + newDataMs) return undefined;
  const host = openHost(root);
  const { logs, manifest } = getDistributionProfile(location.distribution);
  const [log] = location.logs ?? logs;
  const { state, files, hasOldData } = await runDeferredReads(() => ({
    state: readNextStart(host, { dataDir })?.launch.server.settings['initial-cluster-state'],
    files: log !== undefined && 'files' in log ? globHostFiles(host, log.files) : [],
    // The kubelet deletes the logs of a pod whose manifest has changed.
    hasOldData:
      manifest !== undefined &&
      existsOnHost(host, '/var/lib/etcd/member') &&
      !isSameDataDir(host.path('/var/lib/etcd'), dataDir),
  }));
  const isFirstPod = files.length === 1 && files[0]?.endsWith('/0.log') && !hasOldData;
  if (state === 'existing' || isFirstPod) return undefined;
  const { readBootstrap } = await import('./read-log-tail.ts');
  const start = await readBootstrap(server, createdAt, signal);
  if (start === undefined || !(start.hasServedBefore || hasOldData)) return undefined;
  return { at: Math.round(createdAt), dataDir: shorten(join('/', relative(root, dataDir))) };
}

const hasOwnResponse = (member: MemberSample): boolean => hasResponded(member) && !isWitnessed(member);
