import { type MemberWatch, watchMembers } from '../../collector/poll/watch-members.ts';
import type { Connection } from '../../etcd/transport/connection.ts';
import { isDenied } from '../../etcd/transport/grpc/rpc-errors.ts';
import { createMemberClients } from '../../etcd/transport/member-clients.ts';
import { type LocalConnection, resolveLocalDirectories } from '../../etcd/wal/local-connection.ts';
import {
  type ActionEvent,
  concludeAction,
  findLostEffects,
  listFailedVoters,
  type StepOutcome,
} from '../../model/actions/outcome.ts';
import { type ActionPlan, isPlan, type NoPlan, type PlanStep } from '../../model/actions/plan.ts';
import type { LocalDiskSpace } from '../../model/actions/space.ts';
import {
  changesCluster,
  checkStep,
  getStepName,
  isDisruptive,
  isUndo,
  type StepVerdict,
} from '../../model/actions/steps.ts';
import { type AskUser, requireConsent } from '../../model/core/consent.ts';
import type { GuardResult } from '../../model/core/guard.ts';
import { grantLockPermission, lockPermission } from '../../model/maintenance/lock.ts';
import { hasSuspectedStall } from '../../model/maintenance/voter-problems.ts';
import type { ClusterView } from '../../model/view/view.ts';
import { toDisposable } from '../../system/disposable.ts';
import { errorMessage } from '../../text/errors.ts';
import { formatDuration } from '../../util/format.ts';
import { capitalize } from '../../util/strings.ts';
import {
  type ActionOptions,
  FatalStepError,
  type RunStep,
  type StepContext,
  StepStoppedError,
  StepUnknownError,
  toProgress,
} from './action-context.ts';
import { addCompactionHint } from './compaction-hint.ts';
import { readLocalDisk } from './disk-space.ts';
import { checkSameCluster, guardStep } from './guard-step.ts';
import { createLeaseClockReader } from './lease-clock.ts';
import { createLock, LockDeniedError } from './lock.ts';
import { pause } from './pause.ts';
import { runCompareStep, runDisarmStep, runGrowthStep, runTryWriteStep } from './steps/alarm-recovery.ts';
import { runReadyStep } from './steps/drain.ts';
import { runBackStep, runReleaseStep } from './steps/end-maintenance.ts';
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

/** How an action reaches the cluster. Tests pass an in-memory cluster instead. */
export type ActionIo = {
  readonly watchMembers: typeof watchMembers;
  readonly createMemberClients: typeof createMemberClients;
};

const networkIo: ActionIo = { watchMembers, createMemberClients };

/** Samples the cluster and builds a plan. Waits briefly for transient blockers to clear. */
export async function prepareAction(
  makePlan: MakePlan,
  configured: LocalConnection,
  signal: AbortSignal,
  options: ActionOptions = {},
  io: ActionIo = networkIo,
): Promise<PreparedAction | NoPlan> {
  const connection = await resolveLocalDirectories(configured);
  using watch = toDisposable(watchCluster(connection, signal, { startWatch: io.watchMembers }));
  const disk = await readLocalDisk(connection);
  const { view, value } = await sampleUntil(
    watch,
    (latest) => ({ plan: makePlan(latest, disk), isSettled: !hasSuspectedStall(latest) }),
    ({ plan: candidate, isSettled }) => isSettled && (isPlan(candidate) || candidate.kind === 'nothing'),
  );
  if (!isPlan(value.plan)) return value.plan;
  using clients = toDisposable(io.createMemberClients(view, connection));
  const plan = await addCompactionHint(value.plan, { ...clients, view, signal });
  const prompt = plan.confirm && { text: `${capitalize(plan.title)}.`, confirm: plan.confirm };
  return {
    plan,
    confirm: (ask) => requireConsent({ prompt, run: runPlan(plan, view.clusterId, connection, options, io) }, ask),
  };
}

const stepRunners: { readonly [Kind in PlanStep['kind']]: RunStep<Extract<PlanStep, { kind: Kind }>> } = {
  compact: runCompactStep,
  defragment: runDefragmentStep,
  'move-leader': runMoveLeaderStep,
  compare: runCompareStep,
  disarm: runDisarmStep,
  'try-write': runTryWriteStep,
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
  io: ActionIo = networkIo,
): ActionRun =>
  async function* (cancelled) {
    const outcomes: StepOutcome[] = [];
    const deadlineMs = connection.commandTimeoutMs;
    const { clients, watch, getView, refresh, close } = followCluster(plan, clusterId, connection, io);
    const lock = createLock(plan, { ...clients, getView, refresh: () => refresh(0), cancelled, deadlineMs });
    const startedMono = performance.now();
    const shared = { ...clients, lock, connection, options, cancelled, deadlineMs, startedMono, outcomes, refresh };
    let remaining = plan.steps;
    let viewBefore: ClusterView | undefined;

    /** Guards and runs the first of these steps, in the order that suits the cluster now. */
    async function* runFirstStep(
      first: PlanStep,
      steps: readonly PlanStep[],
    ): AsyncGenerator<ActionEvent, NextStep | undefined> {
      yield toProgress('checking the cluster');
      const guard = yield* guardStep(first, { ...shared, watch, clusterId });
      const { view, value: next } = await sampleUntil(
        watch,
        createStepPicker(plan, steps, clusterId),
        ({ verdict }) => verdict.kind === 'passed' || verdict.kind === 'skip' || guard.kind !== 'passed',
      );
      if (cancelled.aborted) return undefined;
      if (changesCluster(next.step)) viewBefore ??= view;
      const outcome = yield* runStep(next.step, pickVerdict(guard, next.verdict), { ...shared, view });
      outcomes.push(outcome);
      yield { kind: 'step', outcome };
      return next;
    }

    /** Returns whether the run continues. */
    async function* advance(first: PlanStep): AsyncGenerator<ActionEvent, boolean> {
      const next = yield* runFirstStep(first, remaining);
      const outcome = outcomes.at(-1);
      if (next === undefined || outcome === undefined) return false;
      remaining =
        outcome.status === 'stopped' ? [next.step, ...next.rest] : [...(outcome.nextSteps ?? []), ...next.rest];
      if (outcome.stopReason !== undefined) return false;
      if (outcome.status === 'done' && next.step.kind !== 'compact' && remaining.length > 0)
        yield* pauseBetweenSteps(shared);
      if (outcome.status !== 'failed') return outcome.status !== 'stopped';
      return options.continueOnError !== false && outcome.isFatal !== true && plan.stopsOnFailure !== true;
    }

    try {
      while (remaining[0] !== undefined && !cancelled.aborted) if (!(yield* advance(remaining[0]))) break;
      const undo = cancelled.aborted ? undefined : findUndoStep(plan, outcomes, getView);
      if (undo !== undefined) yield* runFirstStep(undo, [undo]);
      const run = { outcomes, remaining, cancelled: cancelled.aborted, viewBefore };
      const result = concludeAction(plan, { ...run, view: await sampleFinalView(watch, run) });
      yield { kind: 'result', result };
    } catch (error) {
      if (!(error instanceof LockDeniedError)) throw error;
      const summary = `cannot lock the cluster, because this user lacks ${lockPermission} (${error.message})`;
      const result = { plan, status: 'unknown', summary, next: grantLockPermission, outcomes, remaining } as const;
      yield { kind: 'result', result };
    } finally {
      await lock.giveUp();
      await close();
    }
  };

type NextStep = { readonly step: PlanStep; readonly rest: readonly PlanStep[]; readonly verdict: StepVerdict };

const createStepPicker =
  (plan: ActionPlan, remaining: readonly PlanStep[], clusterId: string | undefined) =>
  (view: ClusterView): NextStep => {
    const [step, ...rest] = plan.reorder?.(remaining, view) ?? remaining;
    if (step === undefined) throw new Error('the plan has no step left');
    const identity = checkSameCluster(view, clusterId);
    // A step that changes nothing can wait for the cluster to respond again.
    const canRun = identity.kind === 'passed' || (identity.kind === 'not-checked' && !changesCluster(step));
    return { step, rest, verdict: canRun ? checkStep(step, view) : identity };
  };

/** A step runs only if both checks passed. The state of the cluster explains more than a guard that could not check. */
function pickVerdict(guard: GuardResult, verdict: StepVerdict): StepVerdict {
  if (guard.kind === 'passed' || (guard.kind === 'not-checked' && verdict.kind === 'blocked')) return verdict;
  return guard;
}

/** Returns the step that takes back the last change of a run that has failed, if the plan has one. */
function findUndoStep(plan: ActionPlan, outcomes: readonly StepOutcome[], getView: () => ClusterView) {
  const hasFailed = outcomes.some(({ status }) => status === 'failed' || status === 'stopped');
  const change = outcomes.findLast(({ step, status }) => status === 'done' && changesCluster(step));
  return hasFailed && change !== undefined ? plan.undo?.(change.step, getView()) : undefined;
}

/** Samples the cluster after a run. Retries briefly if it looks worse than expected, as during an election. */
async function sampleFinalView(
  watch: Pick<MemberWatch, 'sampleNow'>,
  { outcomes, viewBefore }: { readonly outcomes: readonly StepOutcome[]; readonly viewBefore: ClusterView | undefined },
): Promise<ClusterView> {
  const isAsExpected = (view: ClusterView) =>
    findLostEffects(outcomes, view).size === 0 &&
    listFailedVoters(viewBefore, view).length === 0 &&
    (viewBefore === undefined || !hasSuspectedStall(view));
  return (await sampleUntil(watch, isAsExpected, Boolean)).view;
}

async function* pauseBetweenSteps({
  options,
  cancelled,
}: Pick<StepContext, 'options' | 'cancelled'>): AsyncGenerator<ActionEvent, void> {
  const { pauseMs = 0 } = options;
  if (pauseMs === 0) return;
  yield toProgress(`waiting ${formatDuration(pauseMs / 1000)} as requested`);
  await pause(pauseMs, cancelled);
}

/** Samples the cluster on demand. The clients and the lock always see the latest view. */
function followCluster(plan: ActionPlan, clusterId: string | undefined, connection: Connection, io: ActionIo) {
  let last: { readonly view: ClusterView; readonly mono: number } | undefined;
  const clients = io.createMemberClients({ members: [], clusterId }, connection);
  const awaitedId = plan.steps.find((step) => step.kind === 'back')?.member.id;
  const clocks = createLeaseClockReader({ ...clients, deadlineMs: connection.commandTimeoutMs }, awaitedId);
  // Reading a lease clock is a write, so only a run that takes the lock does it.
  const needsClocks = awaitedId !== undefined || plan.steps.some(isDisruptive);
  const closing = new AbortController();
  const members = watchCluster(connection, closing.signal, {
    excluded: plan.excludedMembers,
    enrich: clocks.addTo,
    startWatch: io.watchMembers,
  });
  const getView = (): ClusterView => {
    if (last === undefined) throw new Error('the cluster has not been sampled');
    return last.view;
  };
  const takeSample = async (): Promise<ClusterView> => {
    const view = await members.sampleNow();
    if (view === undefined) throw new Error('the run has ended');
    last = { view, mono: performance.now() };
    clients.setView(view);
    return view;
  };
  const sampleNow = async (): Promise<ClusterView> => {
    const view = await takeSample();
    const hasNewClock = needsClocks && view.clusterId === clusterId && (await clocks.update(view));
    return hasNewClock ? takeSample() : view;
  };
  const refresh: StepContext['refresh'] = async (afterMs = 250) => {
    const waitMs = (last?.mono ?? Number.NEGATIVE_INFINITY) + afterMs - performance.now();
    if (waitMs > 0) await pause(waitMs);
    return sampleNow();
  };
  const close = async (): Promise<void> => {
    closing.abort();
    await clocks.close();
    clients.close();
  };
  return { clients, watch: { sampleNow }, getView, refresh, close };
}

async function* runStep(
  step: PlanStep,
  verdict: StepVerdict,
  context: StepContext,
): AsyncGenerator<ActionEvent, StepOutcome> {
  if (verdict.kind === 'skip') return { step, status: 'skipped', text: verdict.reason };
  if (verdict.kind !== 'passed')
    return {
      step,
      status: 'stopped',
      text: `${isUndo(step) ? 'the leader was not moved back: ' : ''}${verdict.reason}`,
    };
  const run = stepRunners[step.kind] as RunStep<PlanStep>;
  try {
    const result = yield* run(step, context);
    return { step, status: 'done', ...result };
  } catch (error) {
    if (error instanceof LockDeniedError) throw error;
    // Canceling a step that only reads or waits is not a failure.
    if (error instanceof StepStoppedError || (context.cancelled.aborted && !changesCluster(step)))
      return { step, status: 'stopped', text: errorMessage(error) };
    // A leader that failed to transfer leadership must not be defragmented.
    if (error instanceof FatalStepError || step.kind === 'move-leader')
      return { step, status: 'failed', isFatal: true, text: errorMessage(error) };
    const text = `${getStepName(step)} failed: ${errorMessage(error)}`;
    if (error instanceof StepUnknownError) return { step, status: 'failed', isUnconfirmed: true, text };
    // After a permission error, the remaining steps would be denied too.
    return { step, status: 'failed', ...(isDenied(error) && { isFatal: true }), text };
  }
}
