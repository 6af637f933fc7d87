import { setTimeout as pause } from 'node:timers/promises';
import { everything } from '../collector/wire/grpc/key-ranges.ts';
import type { Write } from '../collector/wire/write.ts';
import { logBehind } from '../collector/write-log/connection-here.ts';
import type { DataPlace } from '../collector/write-log/log-owner.ts';
import { createWriteCounter } from '../collector/write-log/write-counter.ts';
import { createWriteLog } from '../collector/write-log/write-log.ts';
import { formatBytes, formatPerSecond, formatRatio } from '../model/basics/format.ts';
import type { WritesSample } from '../model/sample/writes-sample.ts';
import { sumWrites } from '../model/view/sum-writes.ts';
import type { ClusterView, MemberView } from '../model/view/view.ts';
import { whatIsWritten } from '../model/view/writes-view.ts';
import { closing } from '../system/closing.ts';
import { answerWithin } from '../system/deadline.ts';
import {
  type Conclusion,
  type Diagnostic,
  type DiagnosticContext,
  type Progress,
  progress,
  whileRunning,
} from './diagnostic.ts';
import { anyMember } from './each-member.ts';

/** A longer --window extends the observation. */
const minSeconds = 10;
/** The watch is canceled once the member has sent this much. */
const maxWatchBytes = 200 * 2 ** 20;

export const writers: Diagnostic = {
  id: 'writers',
  title: 'Top writers',
  effect: 'read',
  needs: 'members',
  help: `Reads the WAL on this host for ${minSeconds} s (or a longer --window), at no cost to etcd. Without a local WAL, it asks whether to watch all keys on one member, which then sends every write with its value (200M at most).`,
  async asks({ view, connection }) {
    const { place, why: problem } = await logBehind(connection, view.clusterId);
    const reason = place === undefined ? (problem ?? 'no WAL was found on this host') : await checkWal(place, view);
    if (reason === undefined) return undefined;
    return `Writers can only be found by watching all keys (${reason}). One member sends every write with its value for ${getDurationSeconds(view)} s, ${formatBytes(maxWatchBytes)} at most. Nothing is written, and no value is stored.`;
  },
  async *run(context) {
    const { view, agreed, signal } = context;
    const seconds = getDurationSeconds(view);
    const observation = agreed
      ? yield* anyMember(context, (member) => observeWatch(member, context, seconds))
      : yield* observeWal(context, seconds);
    return signal.aborted ? undefined : conclude(observation);
  },
};

const getDurationSeconds = ({ windowSeconds }: ClusterView) => Math.max(minSeconds, windowSeconds);

/** Returns why the WAL cannot be read, or undefined if it can. */
async function checkWal(location: DataPlace, { clusterId }: ClusterView): Promise<string | undefined> {
  using wal = closing(createWriteLog(location));
  return (await wal.read(1, clusterId)).problem;
}

type Observation = { readonly sample: WritesSample; readonly from: string };

async function* observeWal(
  { connection, view, signal }: DiagnosticContext,
  seconds: number,
): AsyncGenerator<Progress, Observation> {
  const { place } = await logBehind(connection, view.clusterId);
  if (place === undefined) throw new Error('the WAL is no longer available on this host');
  using wal = closing(createWriteLog(place));
  // The first read only opens the WAL.
  await wal.read(seconds, view.clusterId);
  for (let second = 0; second < seconds && !signal.aborted; second += 1) {
    yield progress(second, seconds, 'reading the WAL');
    await pause(1000, undefined, { signal }).catch(() => undefined);
  }
  const sample = await wal.read(seconds, view.clusterId);
  if (sample.problem !== undefined) throw new Error(sample.problem);
  return { sample, from: `the WAL in ${place.walDir ?? place.dataDir}` };
}

async function* observeWatch(
  member: MemberView,
  { client, signal, deadlineMs }: DiagnosticContext,
  seconds: number,
): AsyncGenerator<Progress, Observation> {
  // Fail early, because a watch on an unresponsive member would just stay silent.
  await answerWithin(client(member.id).status(deadlineMs, signal), deadlineMs, signal);
  const counter = createWriteCounter();
  const limitReached = new AbortController();
  let bytes = 0;
  const onWrites = (writes: readonly Write[]) => {
    counter.add({ writes });
    for (const write of writes) bytes += write.bytes;
    if (bytes > maxWatchBytes) limitReached.abort();
  };
  const started = performance.now();
  const options = { forMs: seconds * 1000, deadlineMs, signal: AbortSignal.any([signal, limitReached.signal]) };
  const watching = client(member.id)
    .watch({ key: everything, end: everything }, onWrites, options)
    .catch((error) => {
      if (!options.signal.aborted) throw error;
    });
  yield* whileRunning(watching, (second) =>
    progress(Math.min(second, seconds), seconds, `${member.label} has sent ${formatBytes(bytes)}`),
  );
  const sample = { seconds: (performance.now() - started) / 1000, ...counter.take() };
  return { sample, from: `a watch on all keys (${member.label} sent ${formatBytes(bytes)})` };
}

function conclude({ sample, from }: Observation): Conclusion {
  const { seconds, total, writers: ranked, others } = sumWrites([sample]);
  const [first] = ranked;
  return {
    verdict: seconds > 0 ? 'ok' : 'unknown',
    summary:
      first === undefined
        ? `no writes in ${Math.round(seconds)} s`
        : `${formatPerSecond(total.writesPerSecond)} writes, ${formatRatio(first.share)} of them ${whatIsWritten(first)}${first.writer === undefined ? '' : ` by ${first.writer}`}`,
    table: {
      columns: ['WRITER', 'WRITES', 'A SECOND', 'OF ALL', 'A MINUTE'],
      rows: ranked
        .slice(0, 20)
        .map((entry) => [
          entry.writer ?? '-',
          whatIsWritten(entry),
          formatPerSecond(entry.writesPerSecond),
          formatRatio(entry.share),
          formatBytes(entry.bytesPerSecond * 60),
        ]),
    },
    notes: [
      ranked.some(({ writer }) => writer === undefined) &&
        'A dash means that the writer is unknown. Encrypted objects, Secrets, deletes and writes that do not update managedFields name no writer.',
      others.writesPerSecond > 0 && `Others write ${formatPerSecond(others.writesPerSecond)}.`,
      `Observed for ${Math.round(seconds)} s in ${from}.`,
    ],
    data: { seconds, total, writers: ranked },
  };
}
