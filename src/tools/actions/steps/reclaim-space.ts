import { isDenied, withRootHint } from '../../../etcd/transport/grpc/rpc-errors.ts';
import { adviseDefragCleanup } from '../../../model/actions/defrag.ts';
import type { ActionEvent } from '../../../model/actions/outcome.ts';
import type { CompactStep, DefragmentStep, NamedMember } from '../../../model/actions/plan.ts';
import { explainStillFull, findDiskShortage } from '../../../model/actions/space.ts';
import { countEntriesBehind, explainIneligibility, isCaughtUp } from '../../../model/maintenance/voter-problems.ts';
import { listOutOfReach } from '../../../model/view/members/members.ts';
import { isVoter } from '../../../model/view/quorum.ts';
import { waitAtMost } from '../../../system/deadline.ts';
import { errorMessage } from '../../../text/errors.ts';
import { formatBytes, formatDuration, formatInteger, formatSeconds, joinLabels } from '../../../util/format.ts';
import {
  defaultKeepAlive,
  FatalStepError,
  getElapsedSeconds,
  noTimeoutMs,
  type RunStep,
  type StepContext,
  StepStoppedError,
  toProgress,
} from '../action-context.ts';
import { readLocalDisk } from '../disk-space.ts';

/**
 * Calls every voter. The first call compacts the cluster, but each member responds only once it has freed the old
 * revisions itself. A compaction cannot be undone, so canceling only ends the wait.
 */
export const runCompactStep: RunStep<CompactStep> = async function* (step, context) {
  const { client, writer, view, options, deadlineMs, cancelled } = context;
  const hidden = listOutOfReach(view.members.filter(isVoter));
  const voters = view.members.filter((member) => isVoter(member) && !hidden.includes(member));
  const started = performance.now();
  const readLatestRevision = async () =>
    (await withRootHint(client(voters[0]?.id ?? '').read('linearizable', deadlineMs))).revision;
  const revision = step.revision ?? (await readLatestRevision());
  const unconfirmed: NamedMember[] = [];
  const failures: string[] = [];
  for (const member of voters) {
    const describe = () =>
      `compacting to revision ${formatInteger(revision)} on ${member.label}: ${formatElapsed(started, step.seconds)}`;
    const { timeoutMs = noTimeoutMs, keepAlive = defaultKeepAlive } = options;
    const isFirst = member === voters[0];
    const call = cancelled.aborted && !isFirst ? undefined : writer(member.id).compact(revision, timeoutMs, keepAlive);
    let isDone = false;
    try {
      isDone = yield* awaitUnlessCanceled(call, cancelled, describe);
    } catch (error) {
      // The first call has compacted the cluster. A later failure only leaves that member unconfirmed.
      if (isFirst) throw error;
      failures.push(`; ${member.label} did not confirm it (${errorMessage(error)})`);
      continue;
    }
    if (isFirst && !isDone) await waitForCompaction(revision, call, context);
    if (!isDone) unconfirmed.push(member);
  }
  const seconds = getElapsedSeconds(started);
  const text = `compacted to revision ${formatInteger(revision)} in ${formatSeconds(seconds)}`;
  const busy = [...unconfirmed, ...hidden];
  const caveat = busy.length === 0 ? '' : `; ${joinLabels(busy)} could still be removing old revisions`;
  return {
    text: text + failures.join('') + caveat,
    seconds,
    isInterrupted: cancelled.aborted && unconfirmed.length > 0,
  };
};

/** For example, "12s of about 30s". */
function formatElapsed(startedMono: number, estimateSeconds: number | undefined): string {
  const estimate = estimateSeconds === undefined ? '' : ` of about ${formatDuration(Math.max(1, estimateSeconds))}`;
  return formatDuration(Math.round(getElapsedSeconds(startedMono))) + estimate;
}

/** Reports each change of the progress. Returns false if the user canceled before the call finished. */
async function* awaitUnlessCanceled(
  call: Promise<void> | undefined,
  cancelled: AbortSignal,
  describe: () => string,
): AsyncGenerator<ActionEvent, boolean> {
  if (call === undefined) return false;
  // The call can fail after a cancellation, or while the progress is printed.
  call.catch(() => undefined);
  let shown: string | undefined;
  do {
    const text = describe();
    if (text !== shown) yield toProgress(text);
    shown = text;
    if (await waitAtMost(call, 200)) return true;
  } while (!cancelled.aborted);
  return false;
}

/** Waits until the members report the compaction, which is long before they have removed the old revisions. */
async function waitForCompaction(
  revision: bigint,
  call: Promise<void> | undefined,
  { refresh, deadlineMs }: StepContext,
) {
  const giveUpAt = performance.now() + deadlineMs;
  while (((await refresh()).compactRevision ?? -1) < revision) {
    if (call !== undefined && (await waitAtMost(call, 0))) return;
    if (performance.now() > giveUpAt)
      throw new StepStoppedError(
        `compaction to revision ${formatInteger(revision)} was requested and can still complete`,
      );
  }
}

/** The wait for a member to catch up fails if its lag does not shrink for this long. */
const maxStallMs = 60_000;

export const runDefragmentStep: RunStep<DefragmentStep> = async function* (step, context) {
  const { client, writer, view, options, deadlineMs, cancelled } = context;
  const { id, label } = step.member;
  const readSize = async () => (await client(id).status(deadlineMs)).status.dbSizeBytes;
  await assertDiskSpace(step, context);
  const before = await readSize();
  const started = performance.now();
  // The call ignores cancellation, because etcd would continue anyway.
  const call = writer(id).defragment(options.timeoutMs ?? noTimeoutMs, options.keepAlive ?? defaultKeepAlive);
  const version = view.members.find((member) => member.id === id)?.version;
  const throwFatal = (error: unknown) => {
    if (isDenied(error)) throw new FatalStepError(`${label} was not defragmented: ${errorMessage(error)}`);
    // Some releases crash on the next write after a failed defragmentation, so do not risk another member.
    throw new FatalStepError(
      `${label} could not be defragmented: ${errorMessage(error)}; ${adviseDefragCleanup(label, version, errorMessage(error))}`,
    );
  };
  do {
    const note = cancelled.aborted ? '; it cannot be interrupted, so the run stops afterwards' : '';
    yield toProgress(`defragmenting ${label}: ${formatElapsed(started, step.seconds)}${note}`);
  } while (!(await waitAtMost(call, 1000).catch(throwFatal)));
  const seconds = getElapsedSeconds(started);
  const after = await readSize();
  if (!cancelled.aborted) yield* waitForCatchUp(step, context);
  const text = `${label} is defragmented: ${formatBytes(before)} before, ${formatBytes(after)} now, in ${formatSeconds(seconds)}`;
  const stopReason = step.isRescue ? explainStillFull(step.member, after, view) : undefined;
  return { text, seconds, bytes: { before, after }, stopReason, isInterrupted: cancelled.aborted };
};

/** etcd counts compacted pages as free only a few commits later, and a full database commits nothing by itself. */
const maxSettlingCommits = 4;

async function assertDiskSpace({ member }: DefragmentStep, context: StepContext): Promise<void> {
  const { view, connection, outcomes, writer, refresh, deadlineMs } = context;
  const disk = await readLocalDisk(connection);
  let shortage = findDiskShortage(view, disk);
  const commits = outcomes.some(({ step }) => step.kind === 'compact') ? maxSettlingCommits : 0;
  for (let count = 0; count < commits && shortage !== undefined; count += 1) {
    await writer(member.id)
      .commitNoop(deadlineMs)
      .catch(() => undefined);
    shortage = findDiskShortage(await refresh(), disk);
  }
  if (shortage !== undefined) throw new StepStoppedError(shortage);
}

async function* waitForCatchUp({ member }: DefragmentStep, { refresh }: StepContext) {
  let minLag = Number.POSITIVE_INFINITY;
  let lastProgress = performance.now();
  while (true) {
    const current = (await refresh()).members.find(({ id }) => id === member.id);
    if (current === undefined) throw new Error(`${member.label} is defragmented but is no longer a member`);
    if (explainIneligibility(current) === undefined && isCaughtUp(current)) return;
    const lag = countEntriesBehind(current);
    if (lag !== undefined && lag < minLag) {
      minLag = lag;
      lastProgress = performance.now();
    }
    const state = explainIneligibility(current) ?? `${member.label} lags by ${formatInteger(lag ?? 0)} entries`;
    if (performance.now() - lastProgress > maxStallMs)
      throw new Error(`${member.label} is defragmented but has not caught up: ${state}`);
    yield toProgress(`waiting for ${member.label} to catch up: ${state}`);
  }
}
