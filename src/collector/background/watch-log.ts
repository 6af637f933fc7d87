import { findNewestFile } from '../../logs/sources/follow-log.ts';
import { getDistributionProfile } from '../../model/commands/distributions.ts';
import { findOngoingLoop, maxLoopRunSeconds } from '../../model/history/episodes/crash-loop.ts';
import { getStartTime } from '../../model/history/episodes/process-start.ts';
import { countRestarts } from '../../model/sample/access.ts';
import type { LoggedExit, UnfinishedStart } from '../../model/sample/log-sample.ts';
import type { ClusterSample, SampleError } from '../../model/sample/sample.ts';
import { dropUnlistedIds } from '../../util/collections.ts';
import type { FindServers, LocalServer } from './local-servers.ts';
import type { LogFingerprint } from './read-log-tail.ts';
import type { Watcher } from './watcher.ts';

/** While etcd stays down, its log is read again if it has changed: fixing one error often reveals the next. */
const recheckMs = { first: 2000, max: 30_000 };
/** An exit explains a crash loop for this long after etcd has started again. */
const exitRetentionMs = 120_000;

type MemberUptime = { readonly respondedAt: number; readonly restarts: number; readonly hasMetrics: boolean };
type LogTailResult = {
  readonly fingerprint: LogFingerprint | undefined;
  readonly exit: LoggedExit | undefined;
  readonly start: UnfinishedStart | undefined;
};

/** Reads the end of the log of a local etcd that is down, does not serve clients, or has recently restarted. */
export function watchExits(findServers: FindServers): Watcher {
  const uptimes = new Map<string, MemberUptime>();
  const reads = new Map<LocalServer, LogTailResult>();
  const lastSeen = new Map<LocalServer, LogFingerprint | undefined>();
  const restarted = new Set<string>();
  let down: readonly string[] = [];
  let servers: readonly LocalServer[] = [];
  let exits: readonly LoggedExit[] = [];
  let isNewIncident = false;
  let lastRunMono = Number.NEGATIVE_INFINITY;
  let nextReadMono = 0;
  let delayMs = recheckMs.first;
  /** When the first read of this incident began, until it succeeds. */
  let unreadSinceMono: number | undefined;

  const noteResponses = (sample: ClusterSample) => {
    const { members, at } = sample;
    dropUnlistedIds(uptimes, members);
    for (const { id, status, metrics } of members) {
      if (status === undefined) continue;
      const last = uptimes.get(id);
      const restarts = countRestarts(sample, id);
      // A member that is young when it is first seen could be between two failures.
      const startedAt = last?.hasMetrics ? undefined : metrics && getStartTime(metrics.set);
      const isYoung = startedAt !== undefined && at < startedAt + maxLoopRunSeconds * 1000;
      const isBack = last === undefined ? exits.length > 0 : restarts !== last.restarts;
      if (isYoung || isBack) restarted.add(id);
      uptimes.set(id, { respondedAt: at, restarts, hasMetrics: last?.hasMetrics || metrics !== undefined });
    }
  };

  /** A journal, or a log that keeps growing, is read less and less often. A new or finished file is read at once. */
  async function readIfChanged(server: LocalServer, sample: ClusterSample, signal: AbortSignal): Promise<boolean> {
    const logTail = await import('./read-log-tail.ts');
    const fingerprint = await logTail.fingerprintLog(server);
    const [read, seen] = [reads.get(server)?.fingerprint, lastSeen.get(server)];
    lastSeen.set(server, fingerprint);
    if (fingerprint !== undefined && fingerprint.content === read?.content) return false;
    const isSettled = fingerprint && (fingerprint.files !== read?.files || fingerprint.content === seen?.content);
    if (!isSettled && sample.mono < nextReadMono) return false;
    if (!reads.has(server) && down.length > 0) unreadSinceMono ??= sample.mono;
    const exit = await logTail.readLastExit(server, signal).finally(() => {
      if (!signal.aborted) unreadSinceMono = undefined;
    });
    const start = hasTimedOut(server, sample) ? await logTail.readUnfinishedStart(server, signal) : undefined;
    signal.throwIfAborted();
    reads.set(server, { fingerprint, exit, start });
    return true;
  }

  return {
    observe(sample) {
      const localId = sample.localEtcd?.memberId ?? '';
      const hadResponded = uptimes.has(localId);
      noteResponses(sample);
      // An exit that was read before the member's first response would raise new alerts about a fault that is fixed.
      if (!hadResponded && uptimes.has(localId)) exits = [];
      const before = down;
      down = listDown(sample);
      if (down.length === 0) unreadSinceMono = undefined;
      isNewIncident ||= restarted.size > 0 || down.some((id) => !before.includes(id));
      return (isNewIncident || (down.length > 0 && servers.length > 0)) && sample.mono >= lastRunMono + recheckMs.first;
    },
    async run(sample, signal) {
      const affected = [...down, ...restarted];
      restarted.clear();
      lastRunMono = sample.mono;
      if (isNewIncident) {
        isNewIncident = false;
        nextReadMono = 0;
        delayMs = recheckMs.first;
        servers = await findServers(sample);
        reads.clear();
        lastSeen.clear();
      }
      servers = servers.filter((server) => isAffected(server, sample, affected));
      let hasRead = false;
      for (const server of servers)
        if (!(await isFirstRun(server, sample)) && (await readIfChanged(server, sample, signal))) hasRead = true;
      if (!hasRead) return;
      exits = [...reads.values()].flatMap(({ exit }) => exit ?? []);
      // A start is in progress, and can fail at any moment.
      if (exits.some(({ hasRestarted, at }) => hasRestarted && sample.at < at + recheckMs.max))
        delayMs = recheckMs.first;
      nextReadMono = sample.mono + delayMs;
      delayMs = Math.min(2 * delayMs, recheckMs.max);
    },
    isPending: () => unreadSinceMono !== undefined,
    report({ at, members, localEtcd }) {
      if (performance.now() > (unreadSinceMono ?? Number.NaN) + recheckMs.first && exits.length === 0)
        return { logError: 'the read did not finish in time' };
      const current = exits.flatMap((exit) => {
        // Without a WAL, or with that of a former member, only the settings identify the member.
        const listed = members.find(({ id, name }) => (exit.memberId ? id === exit.memberId : name === exit.name));
        const memberId = listed?.id ?? (reads.size === 1 ? localEtcd?.memberId : undefined) ?? exit.memberId;
        const respondedAt = uptimes.get(memberId ?? '')?.respondedAt ?? 0;
        const hasRestarted = exit.hasRestarted || respondedAt > exit.at + 1000;
        const isOld = at > exit.at + exitRetentionMs && findOngoingLoop(exit.history, at) === undefined;
        return (hasRestarted || down.length === 0) && isOld ? [] : { ...exit, memberId, hasRestarted };
      });
      if (current.length === 0) exits = [];
      const starts = (down.length === 0 ? [] : [...reads.values()])
        .flatMap(({ start }) => start ?? [])
        .filter(({ memberId = '', at }) => at > (uptimes.get(memberId)?.respondedAt ?? 0));
      if (current.length + starts.length === 0) return undefined;
      return { ...(current.length > 0 && { exits: current }), ...(starts.length > 0 && { starts }) };
    },
  };
}

/** A serving container that has never restarted has no exit to read. */
async function isFirstRun({ location, memberId }: LocalServer, { members }: ClusterSample): Promise<boolean> {
  if (members.find(({ id }) => id === memberId)?.status === undefined) return false;
  const [first] = location.logs ?? getDistributionProfile(location.distribution).logs;
  const path = first !== undefined && 'files' in first ? await findNewestFile(first.files, location.root) : undefined;
  return path?.endsWith('/etcd/0.log') === true;
}

/** The IDs of the members without a Status, and the failing endpoints that belong to no member. */
function listDown({ clusterId, members, endpoints }: ClusterSample): readonly string[] {
  const listed = clusterId === undefined ? [] : members;
  return [
    ...listed.filter(({ statusError }) => canBeExit(statusError)).map(({ id }) => id),
    ...endpoints.filter(({ error }) => canBeExit(error)).map(({ endpoint }) => endpoint),
  ];
}

/** A timeout counts too: etcd opens its ports before it loads its data, and another process can hold them. */
const canBeExit = (error: SampleError | undefined): boolean =>
  error !== undefined && !['auth', 'dns', 'local', 'address', 'unstarted'].includes(error.kind);

function isAffected({ memberId }: LocalServer, { clusterId, members }: ClusterSample, affected: readonly string[]) {
  const member = clusterId === undefined ? undefined : members.find(({ id }) => id === memberId);
  return member === undefined || affected.includes(member.id);
}

const hasTimedOut = ({ memberId }: LocalServer, { members, endpoints }: ClusterSample): boolean =>
  [members.find(({ id }) => id === memberId)?.statusError, ...endpoints.map(({ error }) => error)].some(
    (error) => error?.kind === 'timeout',
  );
