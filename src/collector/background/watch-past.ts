import { matchPolledServerNames } from '../../etcd/files/server-names.ts';
import { type LocalConnection, toDataLocation } from '../../etcd/wal/local-connection.ts';
import type { PastSample } from '../../model/sample/past-sample.ts';
import type { ClusterSample } from '../../model/sample/sample.ts';
import { errorMessage } from '../../text/errors.ts';
import { shorten } from '../../util/shorten.ts';
import { type FindServers, type LocalServer, pickOwnServer } from './local-servers.ts';
import type { LogOwner } from './read-log-past.ts';
import type { Watcher } from './watcher.ts';

/** Limits how long the search of a large log can delay the first polls. */
const logBudgetMs = 250;

/** A read can time out on a host that is overloaded after an outage. */
const maxAttempts = 3;

/** The result waits this long for a port-forward to open, because the member's metrics have its start time. */
const maxTunnelWaitMs = 10_000;

/** Reads the local member's log and WAL once, for the time before the first sample. */
export function watchPast(findServers: FindServers, connection: LocalConnection): Watcher {
  let first: ClusterSample | undefined;
  let state: 'waiting' | 'reading' | 'read' | 'reported' = 'waiting';
  let past: PastSample = {};
  let attempts = 0;

  return {
    observe(sample) {
      first ??= sample;
      if (state !== 'waiting' || sample.members.length === 0) return false;
      state = 'reading';
      return true;
    },
    async run(sample, signal) {
      try {
        const server = pickServer(await findServers(sample), sample, connection);
        // The past ends where the WAL was opened, which can be before the member list was known.
        const writes = first?.writes?.index === undefined ? sample.writes : first.writes;
        const end = { at: first?.at ?? sample.at, writes, members: sample.members };
        if (server !== undefined) past = await readFiles(server, end, connection, signal);
      } finally {
        attempts += 1;
        state = signal.aborted && attempts < maxAttempts ? 'waiting' : 'read';
      }
    },
    isPending: () => state === 'reading' || (state === 'waiting' && attempts > 0),
    report({ members, mono }) {
      const isOpening = members.some(({ metricsError, tunnelError }) =>
        [metricsError, tunnelError].some((error) => error?.code === 'tunnel-opening'),
      );
      if (state !== 'read' || (isOpening && mono < (first?.mono ?? 0) + maxTunnelWaitMs)) return undefined;
      const result = { past };
      state = 'reported';
      past = {};
      return result;
    },
  };
}

/** Prefers the member whose WAL the samples follow. `--data-dir` can name one that discovery does not find. */
function pickServer(
  servers: readonly LocalServer[],
  sample: ClusterSample,
  connection: LocalConnection,
): LogOwner | undefined {
  const followedId = sample.writes?.memberId;
  const found = followedId ? servers.find(({ memberId }) => memberId === followedId) : pickOwnServer(servers, sample);
  const memberId = found?.memberId ?? followedId;
  const directories = toDataLocation(connection);
  const location = found?.location ?? (directories && { root: '/', clientPorts: [], logs: [], ...directories });
  return memberId === undefined || location === undefined ? undefined : { location, memberId };
}

/** The log and the WAL are read in parallel, because they can be on different disks and one disk can hang. */
async function readFiles(
  server: LogOwner,
  { at: until, writes, members }: Pick<ClusterSample, 'at' | 'writes' | 'members'>,
  { skipNodes = false }: LocalConnection,
  signal: AbortSignal,
): Promise<PastSample> {
  const readWal = async () => {
    const location = toDataLocation(server.location);
    if (location === undefined || writes?.index === undefined) throw new Error(writes?.problem ?? 'it was not opened');
    const { readWalPast } = await import('./read-wal-past.ts');
    const isServerName = matchPolledServerNames(members);
    return readWalPast(location, {
      until,
      lastIndex: writes.index,
      skipNodes,
      memberId: server.memberId,
      isServerName,
      signal,
    });
  };
  const readLog = async () =>
    (await import('./read-log-past.ts')).readLogPast(server, until, { budgetMs: logBudgetMs, signal });
  const [wal, log] = await Promise.allSettled([readWal(), readLog()]);
  return {
    memberId: server.memberId,
    ...(wal.status === 'fulfilled' ? wal.value : { walProblem: shorten(errorMessage(wal.reason)) }),
    ...(log.status === 'fulfilled' ? { log: log.value } : { logProblem: shorten(errorMessage(log.reason)) }),
  };
}
