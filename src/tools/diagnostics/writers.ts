import { setTimeout as sleep } from 'node:timers/promises';
import { canSeePath, detectVisibility, explainInvisible } from '../../etcd/discovery/visibility.ts';
import { matchPolledServerNames } from '../../etcd/files/server-names.ts';
import { unboundedKey } from '../../etcd/transport/grpc/key-ranges.ts';
import type { KeyWrite } from '../../etcd/transport/key-write.ts';
import { findLocalWal, type LocalConnection } from '../../etcd/wal/local-connection.ts';
import type { DataLocation } from '../../etcd/wal/wal-files.ts';
import { createWalSampler } from '../../etcd/wal/wal-sampler.ts';
import { createWriteCounter } from '../../etcd/wal/write-counter.ts';
import { seesLeader } from '../../model/sample/access.ts';
import { handledCallsFamily, rejectedWritesFilter } from '../../model/sample/client-errors.ts';
import { sumSeries } from '../../model/sample/series-index.ts';
import { gatewayWriter, gatewayWriterNote } from '../../model/sample/writes-sample.ts';
import type { ClusterView, MemberView } from '../../model/view/view.ts';
import { minRejectedShare, sumWrites, writeEstimateNote } from '../../model/view/writes.ts';
import { describeWriteTarget, type WritesView } from '../../model/view/writes-view.ts';
import { awaitWithTimeout } from '../../system/deadline.ts';
import { toDisposable } from '../../system/disposable.ts';
import { runDeferredReads } from '../../system/guarded-fs/deferred-fs.ts';
import { awaitWithProgress, createProgress, type Progress } from '../../system/progress.ts';
import { formatBytes, formatPerSecond, formatRatio } from '../../util/format.ts';
import { sumBy } from '../../util/math.ts';
import type { Conclusion, DiagnosticContext, MemberDiagnostic } from './diagnostic.ts';
import { addDoubt, callAnyMember, describeStaleMember } from './member-calls.ts';

/** A longer --window extends the observation. */
const minSeconds = 10;
/** The watch is canceled once the member has sent this much. */
const maxWatchBytes = 200 * 2 ** 20;
const maxRows = 20;

type WritersData = Pick<WritesView, 'seconds' | 'total' | 'writers'>;

export const writersDiagnostic: MemberDiagnostic<WritersData> = {
  id: 'writers',
  title: 'Top writers',
  summary: 'find who writes the most, and to which keys',
  effect: 'read',
  needs: 'members',
  help: `Reads the WAL on this host for ${minSeconds} s (or a longer --window), at no cost to etcd. Without a local WAL, it asks whether to watch all keys on one member, which then sends every write with its value (200M at most).`,
  flags: ['--window', '--yes'],
  examples: [
    ["Read the WAL on a member's host", 'sudo etcdoc diagnose writers'],
    ['Measure for a minute', 'sudo etcdoc diagnose writers --window 1m'],
  ],
  async getPrompt({ view, connection }) {
    const { location, reason: problem } = await findLocalWal(connection, view.clusterId);
    const reason = location === undefined ? await explainNoWal(connection, problem) : await checkWal(location, view);
    if (reason === undefined) return undefined;
    return `Writers can only be found by watching all keys (${reason}). One member sends every write with its value for ${getDurationSeconds(view)} s, ${formatBytes(maxWatchBytes)} at most. Nothing is written, and no value is stored.`;
  },
  async *run(context) {
    const { view, confirmed, signal } = context;
    // The screen has already read the WAL.
    const { writes } = view;
    if (!confirmed && writes && writes.problem === undefined && writes.seconds >= minSeconds)
      return addDoubt(conclude({ writes, source: 'the WAL' }), findWalDoubt(view, writes.memberId));
    const seconds = getDurationSeconds(view);
    const observation = confirmed
      ? yield* callAnyMember(context, async function* (member, doubt) {
          return { ...(yield* observeWatch(member, context, seconds)), doubt };
        })
      : yield* observeWal(context, seconds);
    return signal.aborted ? undefined : addDoubt(conclude(observation), observation.doubt);
  },
};

/** In `etcdoc diagnose`, the interval equals --window. The screen's own window is too long to wait for. */
const getDurationSeconds = ({ intervalSeconds }: ClusterView) => Math.max(minSeconds, intervalSeconds);

async function explainNoWal(connection: LocalConnection, problem = 'no WAL was found on this host'): Promise<string> {
  const visibility = await runDeferredReads(() => detectVisibility(connection));
  return canSeePath(visibility, connection.hostRoot ?? '/') ? problem : explainInvisible(visibility, 'the WAL');
}

/** Returns why the WAL cannot be read, or undefined if it can. */
async function checkWal(location: DataLocation, { clusterId }: ClusterView): Promise<string | undefined> {
  using wal = toDisposable(createWalSampler(location));
  return (await wal.read(1, clusterId)).problem;
}

type Observation = {
  readonly writes: WritersData & Pick<WritesView, 'others'>;
  readonly source: string;
  readonly hasRejected?: boolean | undefined;
  /** The watch reached `maxWatchBytes` before the end of the period. */
  readonly isCutShort?: boolean | undefined;
  /** Why the source can have missed writes. */
  readonly doubt?: string | undefined;
};

/** A member that is down or cut off receives no writes, so its WAL says nothing about the cluster. */
function findWalDoubt({ members }: ClusterView, memberId: string | undefined): string | undefined {
  const member = members.find(({ id }) => id === memberId);
  const isCutOff = member !== undefined && (member.access === 'down' || seesLeader(member.sample) === false);
  return isCutOff ? describeStaleMember(member) : undefined;
}

async function* observeWal(
  { connection, view, client, deadlineMs, signal }: DiagnosticContext,
  seconds: number,
): AsyncGenerator<Progress, Observation> {
  const { location } = await findLocalWal(connection, view.clusterId);
  if (location === undefined) throw new Error('the WAL is no longer available on this host');
  const isServerName = matchPolledServerNames(view.members.map(({ sample }) => sample));
  using wal = toDisposable(createWalSampler(location, false, isServerName));
  // The first read only opens the WAL.
  const { memberId } = await wal.read(seconds, view.clusterId);
  // Transactions also have fewer revisions than writes, so the members must have counted rejections.
  const member = countsRejectedWrites(view)
    ? view.members.find(({ id, sample }) => id === memberId && sample.status)
    : undefined;
  const readRevision = async () =>
    Number((await (member && client(member.id).status(deadlineMs, signal))?.catch(() => {}))?.status.revision);
  const firstRevision = await readRevision();
  for (let second = 0; second < seconds && !signal.aborted; second += 1) {
    yield createProgress(second, seconds, 'reading the WAL');
    await sleep(1000, undefined, { signal }).catch(() => undefined);
  }
  const sample = await wal.read(seconds, view.clusterId);
  if (sample.problem !== undefined) throw new Error(sample.problem);
  const writes = sumWrites([sample]);
  const applied = (await readRevision()) - firstRevision;
  const hasRejected = applied < (1 - minRejectedShare) * writes.total.writesPerSecond * writes.seconds;
  const source = `the WAL in ${location.walDir ?? location.dataDir}`;
  return { writes, source, hasRejected, doubt: findWalDoubt(view, memberId) };
}

const countsRejectedWrites = ({ members }: ClusterView): boolean =>
  members.some(
    ({ sample: { metrics } }) => metrics && sumSeries(metrics.set, handledCallsFamily, rejectedWritesFilter),
  );

async function* observeWatch(
  member: MemberView,
  { client, signal, deadlineMs }: DiagnosticContext,
  seconds: number,
): AsyncGenerator<Progress, Observation> {
  // Fail early, because a watch on an unresponsive member would just stay silent.
  await awaitWithTimeout(client(member.id).status(deadlineMs, signal), deadlineMs, signal);
  const counter = createWriteCounter();
  const limitReached = new AbortController();
  let bytes = 0;
  const onWrites = (writes: readonly KeyWrite[]) => {
    counter.add({ writes });
    for (const write of writes) bytes += write.bytes;
    if (bytes > maxWatchBytes) limitReached.abort();
  };
  const started = performance.now();
  const options = { durationMs: seconds * 1000, deadlineMs, signal: AbortSignal.any([signal, limitReached.signal]) };
  const watching = client(member.id)
    .watch({ key: unboundedKey, end: unboundedKey }, onWrites, options)
    .catch((error) => {
      if (!options.signal.aborted) throw error;
    });
  yield* awaitWithProgress(watching, (second) =>
    createProgress(Math.min(second, seconds), seconds, `${member.label} has sent ${formatBytes(bytes)}`),
  );
  const sample = { seconds: (performance.now() - started) / 1000, ...counter.flush() };
  const source = `a watch on all keys (${member.label} sent ${formatBytes(bytes)})`;
  return { writes: sumWrites([sample]), source, isCutShort: limitReached.signal.aborted };
}

function conclude({ writes, source, hasRejected = false, isCutShort }: Observation): Conclusion<WritersData> {
  const { seconds, total, writers: ranked, others } = writes;
  const [first] = ranked;
  const shown = ranked.slice(0, maxRows);
  const unlistedRate = sumBy([others, ...ranked.slice(maxRows)], ({ writesPerSecond }) => writesPerSecond);
  return {
    level: seconds > 0 ? 'ok' : 'unknown',
    isIncomplete: isCutShort,
    headline:
      first === undefined
        ? `no writes in ${Math.round(seconds)} s`
        : `${formatPerSecond(total.writesPerSecond)} ${hasRejected ? 'attempted ' : ''}writes, ${formatRatio(first.share)} of them ${describeWriteTarget(first)}${first.writer === undefined ? '' : ` by ${first.writer}`}`,
    table: {
      columns: ['WRITER', 'RESOURCE', 'WRITES/s', 'SHARE', 'BYTES/min'],
      rows: shown.map((entry) => [
        entry.writer ?? '-',
        describeWriteTarget(entry),
        formatPerSecond(entry.writesPerSecond),
        formatRatio(entry.share),
        formatBytes(entry.bytesPerSecond * 60),
      ]),
    },
    steps: [
      isCutShort &&
        `The watch stopped early at its limit of ${formatBytes(maxWatchBytes)}. Run this on a member's host.`,
      hasRejected &&
        'etcd applied fewer writes than the WAL has, so it probably rejects some. Run etcdoc check to see why.',
      ranked.some(({ writer }) => writer === undefined) &&
        'A dash means that the writer is unknown. Encrypted objects, Secrets, deletes and writes that do not update managedFields name no writer. Nor do most HTTP clients, or clients without a user or certificate.',
      ranked.some(({ writer }) => writer === gatewayWriter) &&
        `${gatewayWriterNote}. Run etcdoc diagnose clients to list the connections.`,
      unlistedRate > 0 && `Others write ${formatPerSecond(unlistedRate)}.`,
      ranked.some(({ isEstimate }) => isEstimate) && `The figures are ${writeEstimateNote}.`,
      `Observed for ${Math.round(seconds)} s in ${source}.`,
    ],
    data: { seconds, total, writers: ranked },
  };
}
