import { getStartTime, hasRestartedBetween } from '../../model/history/episodes/process-start.ts';
import { hasSlowResponse, isOnThisHost, isScrapeSkipped } from '../../model/sample/access.ts';
import type { MetricSet } from '../../model/sample/metric-set.ts';
import type { ClusterSample, LocalEtcd, MemberSample } from '../../model/sample/sample.ts';
import { dropUnlistedIds } from '../../util/collections.ts';
import type { HostFiles } from '../discovery/host-files.ts';
import type { LocalConnection } from '../wal/local-connection.ts';
import { type LocalProcessMatch, listEtcdProcessStats, matchByListener, matchByStartTime } from './member-process.ts';
import { type ProcessStat, readProcessStat } from './process-stats.ts';

// Decides which etcd is local, and whether it has restarted. Code that caches something about the local etcd keys it
// by a `LocalRun` or by the sample's `localEtcd`, and has no test of its own.

/** One process of a member on this host. The object is replaced when the member restarts. */
export type LocalRun = LocalProcessMatch;

/** `run` is undefined for a remote member. `startedAt` is undefined until its metrics page has been read. */
type Lookup = { readonly startedAt: number | undefined; readonly run: LocalRun | undefined };

/** Finds the processes of the local members. Each member is looked up once per start. */
export function createRunFinder(host: HostFiles, { dataDir }: Partial<LocalConnection>) {
  const lookups = new Map<string, Lookup>();
  /** The last process of each member that has not been seen running since. */
  const exitedPids = new Map<string, number>();

  async function update({ members }: ClusterSample): Promise<void> {
    dropUnlistedIds(lookups, members);
    dropUnlistedIds(exitedPids, members);
    let processes: readonly ProcessStat[] | undefined;
    // A status-only poll has no start times. Without a data directory, only the port identifies the local member.
    const needsListener = dataDir === undefined && members.every(isScrapeSkipped);
    const lookUp = async (member: MemberSample) => {
      const page = member.metrics?.relay === undefined ? member.metrics : undefined;
      const startedAt = page && getStartTime(page.set);
      if (!lookups.has(member.id) && member.metrics === undefined && (needsListener || hasSlowResponse(member))) {
        processes ??= listEtcdProcessStats(host);
        lookups.set(member.id, { startedAt: undefined, run: await matchByListener(host, processes, member) });
      }
      if (page === undefined || startedAt === undefined || lookups.get(member.id)?.startedAt === startedAt) return;
      processes ??= listEtcdProcessStats(host);
      lookups.set(member.id, { startedAt, run: await matchByStartTime(host, processes, member, page) });
    };
    await Promise.all(members.map(lookUp));
  }

  const get = (id: string): LocalRun | undefined => lookups.get(id)?.run;

  return {
    update,
    get,
    list: (): readonly (readonly [id: string, run: LocalRun])[] =>
      [...lookups].flatMap(([id, { run }]) => (run === undefined ? [] : [[id, run] as const])),

    /** Reads the member's process again. If it has exited, its run ends, and the next process is looked up. */
    readProcess(id: string, files: HostFiles): ProcessStat | undefined {
      const known = get(id)?.process;
      if (known === undefined) return undefined;
      const current = readProcessStat(files, known.pid);
      if (current?.startTicks === known.startTicks) return current;
      lookups.delete(id);
      exitedPids.set(id, known.pid);
      return undefined;
    },

    /** Returns the PID of the member's last process, unless the member has been seen running since its exit. */
    findExitedPid({ id, status }: MemberSample): number | undefined {
      if (status !== undefined || get(id)?.process !== undefined) exitedPids.delete(id);
      return exitedPids.get(id);
    },
  };
}

/** What identified a member's process when it was last seen. */
type ProcessIdentity = {
  readonly startTicks: number | undefined;
  readonly page: MetricSet | undefined;
  readonly connectedMono: number | undefined;
  readonly at: number;
  readonly wasAway: boolean;
};

/** Returns a function that adds `localEtcd` to each sample. The members' hosts must have been added before. */
export function trackLocalEtcd(
  connection: Partial<LocalConnection>,
  findRun: (id: string) => LocalRun | undefined = () => undefined,
) {
  const identities = new Map<string, ProcessIdentity>();
  const restarts = new Map<string, number>();
  let memberId: string | undefined;

  function observe(member: MemberSample, at: number): void {
    const { id, status, metrics } = member;
    const last = identities.get(id);
    const process = findRun(id)?.process;
    if (status === undefined && process === undefined) {
      identities.set(id, { ...(last ?? unseen), wasAway: true });
      return;
    }
    const startTicks = process?.startTicks;
    const now = { startTicks, page: metrics?.set, connectedMono: status?.connectedMono, at, wasAway: false };
    if (last === undefined || !isRestart(last, now)) {
      identities.set(id, { ...now, page: now.page ?? last?.page });
      return;
    }
    identities.set(id, now);
    restarts.set(id, (restarts.get(id) ?? 0) + 1);
  }

  return (sample: ClusterSample): ClusterSample => {
    dropUnlistedIds(identities, sample.members);
    dropUnlistedIds(restarts, sample.members);
    for (const member of sample.members) observe(member, sample.at);
    memberId = findOwnMember(sample, connection, memberId)?.id;
    if (memberId === undefined && restarts.size === 0) return sample;
    const pid = memberId === undefined ? undefined : findRun(memberId)?.process?.pid;
    const localEtcd: LocalEtcd = { memberId, pid, restarts: Object.fromEntries(restarts) };
    return { ...sample, localEtcd };
  };
}

const unseen: ProcessIdentity = {
  startTicks: undefined,
  page: undefined,
  connectedMono: undefined,
  at: 0,
  wasAway: true,
};

/**
 * Compares the process if possible, and otherwise the metrics. Without either, a return or a new connection counts as a
 * restart, because that only causes files to be read again. `history/episodes` decides which restarts are reported.
 */
function isRestart(last: ProcessIdentity, now: ProcessIdentity): boolean {
  if (last.startTicks !== undefined && now.startTicks !== undefined) return last.startTicks !== now.startTicks;
  if (last.page !== undefined && now.page !== undefined) return hasRestartedBetween(last.page, now.page, last.at);
  return last.wasAway || last.connectedMono !== now.connectedMono;
}

/**
 * If this host has several members, prefers the configured one, and then the one at the first endpoint. A member
 * without a process or data here is recognized by the peer URL or the name in its settings.
 */
function findOwnMember(
  { members }: ClusterSample,
  { member, endpoints = [] }: Partial<LocalConnection>,
  lastId: string | undefined,
): MemberSample | undefined {
  const isConfigured = ({ name, peerUrls }: MemberSample) =>
    member !== undefined && (name === member.name || peerUrls.includes(member.peerUrl ?? ''));
  const local = members.filter(isOnThisHost);
  return (
    local.find(isConfigured) ??
    local.find(({ endpoint }) => endpoint === endpoints[0]) ??
    local[0] ??
    members.find(isConfigured) ??
    members.find(({ id }) => id === lastId)
  );
}
