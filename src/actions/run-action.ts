import { setTimeout as sleep } from 'node:timers/promises';
import type { MemberWatch } from '../collector/poll/watch-members.ts';
import type { Connection } from '../collector/transport/connection.ts';
import { isDenied } from '../collector/transport/grpc/rpc-errors.ts';
import { createMemberClients, type MemberClients } from '../collector/transport/member-clients.ts';
import { type LocalConnection, resolveLocalDirectories } from '../collector/wal/local-connection.ts';
import { type ActionEvent, concludeAction, findLostEffects, type StepOutcome } from '../model/actions/outcome.ts';
import { type ActionPlan, isPlan, type NoPlan, type PlanStep } from '../model/actions/plan.ts';
import type { LocalDiskSpace } from '../model/actions/space.ts';
import {
  canLoseEffect,
  changesCluster,
  checkStep,
  getStepName,
  needsHealthyPeers,
  type StepVerdict,
  stopRun,
} from '../model/actions/steps.ts';
import { type AskUser, requireConsent } from '../model/core/consent.ts';
import { getCommitIndex } from '../model/history/write-availability.ts';
import { grantLockPermission, lockPermission } from '../model/maintenance/lock.ts';
import { hasSuspectedStall } from '../model/maintenance/voter-problems.ts';
import { isUnavailable } from '../model/view/member-state.ts';
import { isVoter } from '../model/view/quorum.ts';
import type { ClusterView } from '../model/view/view.ts';
import { toDisposable } from '../system/disposable.ts';
import { errorMessage } from '../text/errors.ts';
import { formatDuration } from '../util/format.ts';
import { capitalize } from '../util/strings.ts';
import {
  type ActionOptions,
  FatalStepError,
  type RunStep,
  StepCanceledError,
  type StepContext,
  toProgress,
} from './action-context.ts';
import { readLocalDisk } from './disk-space.ts';
import { createLock, LockDeniedError } from './lock.ts';
import {
  runCompareStep,
  runCountKeysStep,
  runDisarmStep,
  runGrowthStep,
  runTryWriteStep,
} from './steps/alarm-recovery.ts';
import { runBackStep, runReadyStep, runReleaseStep } from './steps/drain.ts';
import { runMoveLeaderStep } from './steps/move-leader.ts';
import { runCompactStep, runDefragmentStep } from './steps/reclaim-space.ts';
import { runSnapshotStep } from './steps/snapshot.ts';
import { sampleUntil, watchCluster } from './watch-cluster.ts';

export type MakePlan = (view: ClusterView, disk?: LocalDiskSpace) => ActionPlan | NoPlan;

/** A plan that can only be run after the user has confirmed it. */
export type PreparedAction = {
  readonly plan: ActionPlan;
  /** Resolves to undefined if the user declines. */
  readonly confirm: (ask: AskUser) => Promise<ActionRun | undefined>;
};

/** Samples the cluster and builds a plan. Waits briefly for transient blockers to clear. */
export async function prepareAction(
  makePlan: MakePlan,
  configured: LocalConnection,
  signal: AbortSignal,
  options: ActionOptions = {},
): Promise<PreparedAction | NoPlan> {
  const connection = await resolveLocalDirectories(configured);
  using watch = toDisposable(watchCluster(connection, signal));
  const disk = await readLocalDisk(connection);
  const { view, value } = await sampleUntil(
    watch,
    (latest) => ({ plan: makePlan(latest, disk), isSettled: !hasSuspectedStall(latest) }),
    ({ plan: candidate, isSettled }) => isSettled && (isPlan(candidate) || candidate.kind === 'nothing'),
  );
  const { plan } = value;
  if (!isPlan(plan)) return plan;
  const prompt = plan.confirm && { text: `${capitalize(plan.title)}.`, confirm: plan.confirm };
  return {
    plan,
    confirm: (ask) => requireConsent({ prompt, run: runPlan(plan, view.clusterId, connection, options) }, ask),
  };
}

const stepRunners: { readonly [Kind in PlanStep['kind']]: RunStep<Extract<PlanStep, { kind: Kind }>> } = {
  compact: runCompactStep,
  defragment: runDefragmentStep,
  'move-leader': runMoveLeaderStep,
  compare: runCompareStep,
  disarm: runDisarmStep,
  'try-write': runTryWriteStep,
  contents: runCountKeysStep,
  growth: runGrowthStep,
  ready: runReadyStep,
  back: runBackStep,
  release: runReleaseStep,
  snapshot: runSnapshotStep,
};

/** Runs a plan and yields the result as its last event. The signal stops the run after the current step. */
export type ActionRun = (cancelled: AbortSignal) => AsyncGenerator<ActionEvent, void>;

/** Samples the cluster before each step, to check that the step is still needed, safe and next in order. */
export const runPlan = (
  plan: ActionPlan,
  clusterId: string | undefined,
  connection: Connection,
  options: ActionOptions,
): ActionRun =>
  async function* (cancelled) {
    const watchAbort = new AbortController();
    const outcomes: StepOutcome[] = [];
    const deadlineMs = connection.commandTimeoutMs;
    const clients = createMemberClients({ members: [], clusterId }, connection);
    const members = watchCluster(connection, watchAbort.signal, plan.excludedMembers);
    const { watch, getView, refresh } = followCluster(members, clients);
    const lock = createLock(plan, { ...clients, getView, refresh: () => refresh(0), cancelled, deadlineMs });
    const shared = { ...clients, lock, connection, options, cancelled, deadlineMs };
    let remaining = plan.steps;

    /** Returns whether the run continues. */
    async function* runNextStep(first: PlanStep): AsyncGenerator<ActionEvent, boolean> {
      yield toProgress('checking the cluster');
      const blocker = yield* guardStep(first, { ...shared, watch, refresh: () => refresh(0), clusterId });
      const { view, value: next } = await sampleUntil(
        watch,
        createStepPicker(plan, remaining, clusterId),
        ({ verdict }) => verdict.kind !== 'stop' || blocker !== undefined,
      );
      if (cancelled.aborted) return false;
      const context = { ...shared, refresh, view };
      const outcome = yield* runStep(next.step, blocker === undefined ? next.verdict : stopRun(blocker), context);
      outcomes.push(outcome);
      yield { kind: 'step', outcome };
      remaining = outcome.status === 'stopped' ? [next.step, ...next.rest] : next.rest;
      if (outcome.status === 'done' && next.step.kind !== 'compact' && remaining.length > 0)
        yield* pauseBetweenSteps(context);
      if (outcome.status !== 'failed') return outcome.status !== 'stopped';
      return options.continueOnError !== false && outcome.isFatal !== true && plan.stopsOnFailure !== true;
    }

    try {
      while (remaining[0] !== undefined && !cancelled.aborted) if (!(yield* runNextStep(remaining[0]))) break;
      const finalView = await sampleFinalView(plan, watch, outcomes);
      const result = concludeAction(plan, { outcomes, remaining, cancelled: cancelled.aborted, view: finalView });
      yield { kind: 'result', result };
    } catch (error) {
      if (!(error instanceof LockDeniedError)) throw error;
      const summary = `cannot lock the cluster, because this user lacks ${lockPermission} (${error.message})`;
      const result = { plan, status: 'unknown', summary, next: grantLockPermission, outcomes, remaining } as const;
      yield { kind: 'result', result };
    } finally {
      await lock.close();
      watchAbort.abort();
      clients.close();
    }
  };

type NextStep = { readonly step: PlanStep; readonly rest: readonly PlanStep[]; readonly verdict: StepVerdict };

const createStepPicker =
  (plan: ActionPlan, remaining: readonly PlanStep[], clusterId: string | undefined) =>
  (view: ClusterView): NextStep => {
    const [step, ...rest] = plan.reorder?.(remaining, view) ?? remaining;
    if (step === undefined) throw new Error('the plan has no step left');
    // An address can lead to a different cluster by now, which the user has not agreed to change.
    const isOtherCluster = view.clusterId !== undefined && view.clusterId !== clusterId;
    const verdict = isOtherCluster
      ? stopRun(`a different cluster is responding now: ${view.clusterId}`)
      : checkStep(step, view);
    return { step, rest, verdict };
  };

/** Samples the cluster after a run. Retries briefly if the effect of a step appears to be lost. */
async function sampleFinalView(
  plan: ActionPlan,
  watch: Pick<MemberWatch, 'sampleNow'>,
  outcomes: readonly StepOutcome[],
): Promise<ClusterView | undefined> {
  if (!plan.steps.some(canLoseEffect)) return undefined;
  const countLost = (view: ClusterView) => findLostEffects(outcomes, view).size;
  return (await sampleUntil(watch, countLost, (count) => count === 0)).view;
}

async function* pauseBetweenSteps({ options, cancelled }: StepContext): AsyncGenerator<ActionEvent, void> {
  const { pauseMs = 0 } = options;
  if (pauseMs === 0) return;
  yield toProgress(`waiting ${formatDuration(pauseMs / 1000)} as requested`);
  await sleep(pauseMs, undefined, { signal: cancelled }).catch(() => undefined);
}

/** Samples the cluster on demand. The clients and the lock always see the latest view. */
function followCluster(members: MemberWatch, clients: MemberClients) {
  let last: { readonly view: ClusterView; readonly mono: number } | undefined;
  const getView = (): ClusterView => {
    if (last === undefined) throw new Error('the cluster has not been sampled');
    return last.view;
  };
  const sampleNow = async (): Promise<ClusterView> => {
    const view = await members.sampleNow();
    if (view === undefined) throw new Error('the run has ended');
    last = { view, mono: performance.now() };
    clients.setView(view);
    return view;
  };
  const refresh: StepContext['refresh'] = async (afterMs = 250) => {
    const waitMs = (last?.mono ?? Number.NEGATIVE_INFINITY) + afterMs - performance.now();
    if (waitMs > 0) await sleep(waitMs);
    return sampleNow();
  };
  return { watch: { sampleNow }, getView, refresh };
}

async function* runStep(
  step: PlanStep,
  verdict: StepVerdict,
  context: StepContext,
): AsyncGenerator<ActionEvent, StepOutcome> {
  if (verdict.kind === 'skip') return { step, status: 'skipped', text: verdict.reason };
  if (verdict.kind === 'stop') return { step, status: 'stopped', text: verdict.reason };
  const run = stepRunners[step.kind] as RunStep<PlanStep>;
  try {
    const result = yield* run(step, context);
    return { step, status: 'done', ...result };
  } catch (error) {
    if (error instanceof LockDeniedError) throw error;
    // Canceling a step that only reads or waits is not a failure.
    if (error instanceof StepCanceledError || (context.cancelled.aborted && !changesCluster(step)))
      return { step, status: 'stopped', text: errorMessage(error) };
    // A leader that failed to transfer leadership must not be defragmented.
    if (error instanceof FatalStepError || step.kind === 'move-leader')
      return { step, status: 'failed', isFatal: true, text: errorMessage(error) };
    const text = `${getStepName(step)} failed: ${errorMessage(error)}`;
    // After a permission error, the remaining steps would be denied too.
    return { step, status: 'failed', ...(isDenied(error) && { isFatal: true }), text };
  }
}

type GuardContext = Pick<StepContext, 'lock' | 'writer' | 'deadlineMs'> & {
  readonly watch: Pick<MemberWatch, 'sampleNow'>;
  readonly refresh: () => Promise<ClusterView>;
  readonly clusterId: string | undefined;
};

/**
 * Takes the lock and tests that the members store writes. Returns the reason if the step must not start. The caller
 * still has to check the cluster's state.
 */
async function* guardStep(step: PlanStep, context: GuardContext): AsyncGenerator<ActionEvent, string | undefined> {
  const { watch, refresh, lock, writer, clusterId, deadlineMs } = context;
  if (!needsHealthyPeers(step) && step.kind !== 'back') return undefined;
  const view = await refresh();
  // The user has agreed to changes in one cluster only.
  if (view.clusterId !== clusterId || view.leader.id === undefined) return undefined;
  const blocker = yield* lock.acquire(step);
  // The ready step runs its own probe, immediately before it approves the drain.
  if (blocker !== undefined || !changesCluster(step)) return blocker;
  yield toProgress('checking that all members store writes');
  return replicateNoOp(watch, await refresh(), writer, deadlineMs);
}

/**
 * Commits a no-op entry and waits for the reachable voters to get it, because a hung disk is invisible while nothing is
 * written. Returns the reason if the commit fails. A voter that misses the entry shows as stalled in the next sample.
 */
async function replicateNoOp(
  watch: Pick<MemberWatch, 'sampleNow'>,
  view: ClusterView,
  writer: MemberClients['writer'],
  deadlineMs: number,
): Promise<string | undefined> {
  if (view.leader.id === undefined) return undefined;
  try {
    await writer(view.leader.id).commitNoop(deadlineMs);
  } catch (error) {
    return `writes are not being committed: ${errorMessage(error)}`;
  }
  let targetIndex: number | undefined;
  const listIndexes = ({ members }: ClusterView) =>
    members
      .filter((member) => isVoter(member) && !isUnavailable(member))
      .map(({ sample }) => getCommitIndex(sample) ?? 0);
  await sampleUntil(watch, listIndexes, (committed) => {
    targetIndex ??= Math.max(...committed);
    return Math.min(...committed) >= targetIndex;
  });
  return undefined;
}
