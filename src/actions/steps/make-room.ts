import { asRoot } from '../../collector/wire/grpc/as-root.ts';
import { isDenied } from '../../collector/wire/grpc/rpc-error-text.ts';
import { placeIn } from '../../collector/write-log/connection-here.ts';
import { afterFailure } from '../../model/actions/defrag-cautions.ts';
import type { CompactStep, DefragmentStep, NamedMember } from '../../model/actions/plan.ts';
import { formatBytes, formatDuration, formatInteger, formatSeconds, namesOf } from '../../model/basics/format.ts';
import { entriesBehind, isInStep, whyUnfit } from '../../model/maintenance/voter-problems.ts';
import { isVoter } from '../../model/view/quorum.ts';
import { endsWithin } from '../../system/deadline.ts';
import { errorMessage } from '../../text/errors.ts';
import {
  EndedByPerson,
  EndOfRun,
  progress,
  type RunStep,
  type StepContext,
  unlimitedMs,
  usualKeepAlive,
} from '../action-context.ts';
import { whyNoRoom } from '../snapshot/disk-room.ts';

/**
 * Removes old revisions. Every voter is called: the first call compacts the cluster, and each member answers when it has removed the old revisions
 * itself. Only then is their space unused. etcd does not take a compaction back, so that a person can only end the wait for it.
 */
export const compact: RunStep<CompactStep> = async function* (step, context) {
  const { client, writer, view, options, deadlineMs, cancelled } = context;
  const voters = view.members.filter(isVoter);
  const started = performance.now();
  const latest = async () => (await asRoot(client(voters[0]?.id ?? '').read('linearizable', deadlineMs))).revision;
  const revision = step.revision ?? (await latest());
  const silent: NamedMember[] = [];
  for (const member of voters) {
    yield progress(`compacting to revision ${formatInteger(revision)}: ${member.label}`);
    const { longestMs = unlimitedMs, keepAlive = usualKeepAlive } = options;
    const isFirst = member === voters[0];
    const call = cancelled.aborted && !isFirst ? undefined : writer(member.id).compact(revision, longestMs, keepAlive);
    const isDone = await endsUnlessCancelled(call, cancelled).catch((error: unknown) => {
      // With the first answer the cluster is compacted; the others only have not said that they are done with it.
      if (isFirst) throw error;
      return false;
    });
    if (isFirst && !isDone) await untilTaken(revision, call, context);
    if (!isDone) silent.push(member);
  }
  const seconds = (performance.now() - started) / 1000;
  const text = `compacted to revision ${formatInteger(revision)} in ${formatSeconds(seconds)}`;
  const late = silent.length === 0 ? '' : `; ${namesOf(silent)} could still be removing old revisions`;
  return { text: text + late, seconds, cutShort: cancelled.aborted && silent.length > 0 };
};

/** Whether the call has ended; false when a person did not wait for that. */
async function endsUnlessCancelled(call: Promise<void> | undefined, cancelled: AbortSignal): Promise<boolean> {
  if (call === undefined) return false;
  while (!(await endsWithin(call, 200))) {
    if (!cancelled.aborted) continue;
    call.catch(() => undefined);
    return false;
  }
  return true;
}

/** Waits until the members tell that the cluster is compacted, which is long before they have removed the old revisions. */
async function untilTaken(revision: bigint, call: Promise<void> | undefined, { look, deadlineMs }: StepContext) {
  const until = performance.now() + deadlineMs;
  while (((await look()).compactRevision ?? -1) < revision) {
    if (call !== undefined && (await endsWithin(call, 0))) return;
    if (performance.now() > until)
      throw new EndedByPerson(`compaction to revision ${formatInteger(revision)} was requested and can still complete`);
  }
}

/** A member that does not come nearer to the others for so long is in trouble. */
const longestWithoutProgressMs = 60_000;

/** Defragments a member, and waits until it has what the others have. */
export const defragment: RunStep<DefragmentStep> = async function* (step, context) {
  const { client, writer, view, options, deadlineMs, cancelled } = context;
  const { id, label } = step.member;
  const sizeNow = async () => (await client(id).status(deadlineMs)).status.dbSizeBytes;
  await assertRoom(step, context);
  const before = await sizeNow();
  const started = performance.now();
  const elapsed = () => (performance.now() - started) / 1000;
  // Not ended by the signal: etcd goes on with it all the same.
  const call = writer(id).defragment(options.longestMs ?? unlimitedMs, options.keepAlive ?? usualKeepAlive);
  const about = step.seconds === undefined ? '' : ` of about ${formatDuration(Math.max(1, step.seconds))}`;
  const versionNow = view.members.find((one) => one.id === id)?.version;
  const failed = (error: unknown) => {
    if (isDenied(error)) throw new EndOfRun(`${label} was not defragmented: ${errorMessage(error)}`);
    // Some releases end with the next write after a defragmentation that failed: no other member may follow.
    throw new EndOfRun(
      `${label} could not be defragmented: ${errorMessage(error)}; ${afterFailure(label, versionNow, errorMessage(error))}`,
    );
  };
  do {
    const note = cancelled.aborted ? '; it cannot be interrupted, so the run stops afterwards' : '';
    yield progress(`defragmenting ${label}: ${formatDuration(Math.round(elapsed()))}${about}${note}`);
  } while (!(await endsWithin(call, 1000).catch(failed)));
  const seconds = elapsed();
  const after = await sizeNow();
  if (!cancelled.aborted) yield* untilInStep(step, context);
  const text = `${label} is defragmented: ${formatBytes(before)} before, ${formatBytes(after)} now, in ${formatSeconds(seconds)}`;
  return { text, seconds, bytes: { before, after }, cutShort: cancelled.aborted };
};

/** etcd writes a copy of what is in use beside the database. Only on this host can be seen whether there is room for it. */
async function assertRoom({ member }: DefragmentStep, { view, connection }: StepContext): Promise<void> {
  const etcd = placeIn(connection);
  if (etcd === undefined || view.writes?.memberId !== member.id) return;
  const inUse = view.members.find(({ id }) => id === member.id)?.readings.dbInUseBytes.value ?? 0;
  const why = await whyNoRoom(etcd.dataDir, inUse, etcd, 'the copy of the data');
  if (why !== undefined) throw new Error(why);
}

async function* untilInStep({ member }: DefragmentStep, { look }: StepContext) {
  let least = Number.POSITIVE_INFINITY;
  let lastProgress = performance.now();
  while (true) {
    const now = (await look()).members.find(({ id }) => id === member.id);
    if (now === undefined) throw new Error(`${member.label} is defragmented but is no longer a member`);
    if (whyUnfit(now) === undefined && isInStep(now)) return;
    const behind = entriesBehind(now);
    if (behind !== undefined && behind < least) {
      least = behind;
      lastProgress = performance.now();
    }
    const state = whyUnfit(now) ?? `${member.label} lags by ${formatInteger(behind ?? 0)} entries`;
    if (performance.now() - lastProgress > longestWithoutProgressMs)
      throw new Error(`${member.label} is defragmented but has not caught up: ${state}`);
    yield progress(`waiting for ${member.label} to catch up: ${state}`);
  }
}
