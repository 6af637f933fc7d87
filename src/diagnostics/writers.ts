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
import { anyMember } from './any-member.ts';
import {
  type Conclusion,
  type Diagnostic,
  type DiagnosticContext,
  type Progress,
  progress,
  whileRunning,
} from './diagnostic.ts';

/** For how long is looked, unless a longer window was asked for. */
const usualSeconds = 10;
/** A member that sends more than this is not asked to go on. */
const mostBytes = 200 * 2 ** 20;

/** Who writes: from the log on this host where it can be read, else from a watch of all keys. */
export const writers: Diagnostic = {
  id: 'writers',
  title: 'Top writers',
  effect: 'read',
  needs: 'members',
  help: `Reads the WAL on this host for ${usualSeconds} s (or a longer --window), at no cost to etcd. Without a local WAL, it asks whether to watch all keys on one member, which then sends every write with its value (200M at most).`,
  async asks({ view, connection }) {
    const { place, why: whyNot } = await logBehind(connection, view.clusterId);
    const why = place === undefined ? (whyNot ?? 'no WAL was found on this host') : await problemOfLog(place, view);
    if (why === undefined) return undefined;
    return `Writers can only be found by watching all keys (${why}). One member sends every write with its value for ${secondsOf(view)} s, ${formatBytes(mostBytes)} at most. Nothing is written, and no value is stored.`;
  },
  async *run(context) {
    const { view, agreed, signal } = context;
    const seconds = secondsOf(view);
    const look = agreed
      ? yield* anyMember(context, (member) => fromWatch(member, context, seconds))
      : yield* fromLog(context, seconds);
    return signal.aborted ? undefined : conclude(look);
  },
};

const secondsOf = ({ windowSeconds }: ClusterView) => Math.max(usualSeconds, windowSeconds);

/** Why the log there cannot be read; undefined when it can. */
async function problemOfLog(place: DataPlace, { clusterId }: ClusterView): Promise<string | undefined> {
  using log = closing(createWriteLog(place));
  return (await log.read(1, clusterId)).problem;
}

type Look = { readonly sample: WritesSample; readonly from: string };

async function* fromLog(
  { connection, view, signal }: DiagnosticContext,
  seconds: number,
): AsyncGenerator<Progress, Look> {
  const { place } = await logBehind(connection, view.clusterId);
  if (place === undefined) throw new Error('the WAL is no longer available on this host');
  using log = closing(createWriteLog(place));
  // The first call only opens it.
  await log.read(seconds, view.clusterId);
  for (let second = 0; second < seconds && !signal.aborted; second += 1) {
    yield progress(second, seconds, 'reading the WAL');
    await pause(1000, undefined, { signal }).catch(() => undefined);
  }
  const sample = await log.read(seconds, view.clusterId);
  if (sample.problem !== undefined) throw new Error(sample.problem);
  return { sample, from: `the WAL in ${place.walDir ?? place.dataDir}` };
}

async function* fromWatch(
  member: MemberView,
  { client, signal, deadlineMs }: DiagnosticContext,
  seconds: number,
): AsyncGenerator<Progress, Look> {
  // A member that is silent would be watched in vain.
  await answerWithin(client(member.id).status(deadlineMs, signal), deadlineMs, signal);
  const counter = createWriteCounter();
  const enough = new AbortController();
  let bytes = 0;
  const onWrites = (writes: readonly Write[]) => {
    counter.add({ writes });
    for (const write of writes) bytes += write.bytes;
    if (bytes > mostBytes) enough.abort();
  };
  const started = performance.now();
  const options = { forMs: seconds * 1000, deadlineMs, signal: AbortSignal.any([signal, enough.signal]) };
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

function conclude({ sample, from }: Look): Conclusion {
  const { seconds, total, writers: found, others } = sumWrites([sample]);
  const [first] = found;
  const who = (writer: string | undefined) => writer ?? '-';
  return {
    verdict: seconds > 0 ? 'ok' : 'unknown',
    summary:
      first === undefined
        ? `no writes in ${Math.round(seconds)} s`
        : `${formatPerSecond(total.writesPerSecond)} writes, ${formatRatio(first.share)} of them ${whatIsWritten(first)}${first.writer === undefined ? '' : ` by ${first.writer}`}`,
    table: {
      columns: ['WRITER', 'WRITES', 'A SECOND', 'OF ALL', 'A MINUTE'],
      rows: found
        .slice(0, 20)
        .map((one) => [
          who(one.writer),
          whatIsWritten(one),
          formatPerSecond(one.writesPerSecond),
          formatRatio(one.share),
          formatBytes(one.bytesPerSecond * 60),
        ]),
    },
    notes: [
      found.some(({ writer }) => writer === undefined) &&
        'A dash means that the writer is unknown. Encrypted objects, Secrets, deletes and writes that do not update managedFields name no writer.',
      others.writesPerSecond > 0 && `Others write ${formatPerSecond(others.writesPerSecond)}.`,
      `Observed for ${Math.round(seconds)} s in ${from}.`,
    ],
    data: { seconds, total, writers: found },
  };
}
