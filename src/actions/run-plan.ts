import { setTimeout as pause } from 'node:timers/promises';
import type { MemberWatch } from '../collector/poll/watch-members.ts';
import type { Connection } from '../collector/wire/connection.ts';
import { isDenied } from '../collector/wire/grpc/rpc-error-text.ts';
import { createMemberClients, type MemberClients } from '../collector/wire/member-clients.ts';
import { type ActionEvent, concludeAction, lostEffects, type StepOutcome } from '../model/actions/outcome.ts';
import type { ActionPlan, PlanStep } from '../model/actions/plan.ts';
import { canBeLost, changesCluster, type StepVerdict, stepName, stepVerdict, stop } from '../model/actions/steps.ts';
import { formatDuration } from '../model/basics/format.ts';
import { grantLockPermission, lockPermission } from '../model/maintenance/lock.ts';
import type { ClusterView } from '../model/view/view.ts';
import { errorMessage } from '../text/errors.ts';
import {
  type ActionOptions,
  EndedByPerson,
  EndOfRun,
  progress,
  type RunStep,
  type StepContext,
  type StepEnd,
} from './action-context.ts';
import { guardStep } from './guard.ts';
import { createLock, LockDenied } from './lock.ts';
import { compare, disarm, tryWrite } from './steps/end-alarm.ts';
import { compact, defragment } from './steps/make-room.ts';
import { moveLeader } from './steps/move-leader.ts';
import { contents, growth } from './steps/see-writes.ts';
import { snapshot } from './steps/snapshot.ts';
import { back, ready, release } from './steps/take-down.ts';
import { lookUntil, watchCluster } from './watch-cluster.ts';

/** ★ How each kind of step is done. */
const runs: { readonly [Kind in PlanStep['kind']]: RunStep<Extract<PlanStep, { kind: Kind }>> } = {
  compact,
  defragment,
  'move-leader': moveLeader,
  compare,
  disarm,
  'try-write': tryWrite,
  contents,
  growth,
  ready,
  back,
  release,
  snapshot,
};

/** Runs a plan and ends with its result. The signal ends it after the step that is being done. */
export type ActionRun = (cancelled: AbortSignal) => AsyncGenerator<ActionEvent, void>;

/** Looks at the cluster before each step: whether the step is still wanted and does no harm, and whether another one has to come first by now. */
export const runPlan = (
  plan: ActionPlan,
  clusterId: string | undefined,
  connection: Connection,
  options: ActionOptions,
): ActionRun =>
  async function* (cancelled) {
    const ended = new AbortController();
    const outcomes: StepOutcome[] = [];
    const deadlineMs = connection.commandTimeoutMs;
    const clients = createMemberClients({ members: [], clusterId }, connection);
    const { watch, latest, look } = followCluster(watchCluster(connection, ended.signal, plan.without), clients);
    const lock = createLock(plan, { ...clients, view: latest, look: () => look(0), cancelled, deadlineMs });
    const shared = { ...clients, lock, connection, options, cancelled, deadlineMs };
    let left = plan.steps;
    try {
      for (let [first] = left; first !== undefined && !cancelled.aborted; [first] = left) {
        yield progress('checking the cluster');
        const whyNot = yield* guardStep(first, { ...shared, watch, look: () => look(0), clusterId });
        const { view, value: next } = await lookUntil(
          watch,
          nextStep(plan, left, clusterId),
          ({ verdict }) => verdict.go !== 'stop' || whyNot !== undefined,
        );
        if (cancelled.aborted) break;
        const context = { ...shared, look, view };
        const verdict = whyNot === undefined ? next.verdict : stop(whyNot);
        const outcome = yield* doStep(next.step, verdict, context);
        outcomes.push(outcome);
        yield { kind: 'step', outcome };
        const outlivesFailure =
          options.continueOnError !== false && outcome.ends !== true && plan.endsAtFailure !== true;
        const goesOn = outcome.how !== 'stopped' && (outcome.how !== 'failed' || outlivesFailure);
        left = outcome.how === 'stopped' ? [next.step, ...next.rest] : next.rest;
        if (!goesOn) break;
        if (outcome.how === 'done' && next.step.kind !== 'compact' && left.length > 0) yield* takeBreak(context);
      }
      const now = await lastLook(plan, watch, outcomes);
      yield { kind: 'result', result: concludeAction(plan, { outcomes, left, cancelled: cancelled.aborted, now }) };
    } catch (error) {
      if (!(error instanceof LockDenied)) throw error;
      const summary = `cannot lock the cluster, because this user lacks ${lockPermission} (${error.message})`;
      yield { kind: 'result', result: { plan, how: 'unknown', summary, next: grantLockPermission, outcomes, left } };
    } finally {
      await lock.close();
      ended.abort();
      clients.close();
    }
  };

type Next = { readonly step: PlanStep; readonly rest: readonly PlanStep[]; readonly verdict: StepVerdict };

const nextStep =
  (plan: ActionPlan, left: readonly PlanStep[], clusterId: string | undefined) =>
  (view: ClusterView): Next => {
    const [step, ...rest] = plan.adapt?.(left, view) ?? left;
    if (step === undefined) throw new Error('the plan has no step left');
    // An address may lead to another cluster by now, for which nobody has agreed.
    const isOther = view.clusterId !== undefined && view.clusterId !== clusterId;
    const verdict = isOther
      ? stop(`a different cluster is responding now: ${view.clusterId}`)
      : stepVerdict(step, view);
    return { step, rest, verdict };
  };

/** The cluster at the end of a run. What seems to be lost for a moment only is not. */
async function lastLook(
  plan: ActionPlan,
  watch: Pick<MemberWatch, 'now'>,
  outcomes: readonly StepOutcome[],
): Promise<ClusterView | undefined> {
  if (!plan.steps.some(canBeLost)) return undefined;
  const { view } = await lookUntil(
    watch,
    (now) => lostEffects(outcomes, now),
    ({ size }) => size === 0,
  );
  return view;
}

/** Waits for as long as a person asked, or until the run is cancelled. */
async function* takeBreak({ options: { pauseMs = 0 }, cancelled }: StepContext): AsyncGenerator<ActionEvent, void> {
  if (pauseMs === 0) return;
  yield progress(`waiting ${formatDuration(pauseMs / 1000)} as requested`);
  await pause(pauseMs, undefined, { signal: cancelled }).catch(() => undefined);
}

/** Samples the cluster on demand. The clients and the lock always see the latest view. */
function followCluster(members: MemberWatch, clients: MemberClients) {
  let last: { readonly view: ClusterView; readonly mono: number } | undefined;
  const latest = (): ClusterView => {
    if (last === undefined) throw new Error('the cluster has not been sampled');
    return last.view;
  };
  const now = async (): Promise<ClusterView> => {
    const view = await members.now();
    if (view === undefined) throw new Error('the run has ended');
    last = { view, mono: performance.now() };
    clients.see(view);
    return view;
  };
  const look: StepContext['look'] = async (afterMs = 250) => {
    const waitMs = (last?.mono ?? Number.NEGATIVE_INFINITY) + afterMs - performance.now();
    if (waitMs > 0) await pause(waitMs);
    return now();
  };
  return { watch: { now }, latest, look };
}

async function* doStep(
  step: PlanStep,
  verdict: StepVerdict,
  context: StepContext,
): AsyncGenerator<ActionEvent, StepOutcome> {
  if (verdict.go === 'skip') return { step, how: 'skipped', text: verdict.because };
  if (verdict.go === 'stop') return { step, how: 'stopped', text: verdict.because };
  const run = runs[step.kind] as RunStep<PlanStep>;
  try {
    const end: StepEnd = yield* run(step, context);
    return { step, how: 'done', ...end };
  } catch (error) {
    if (error instanceof LockDenied) throw error;
    // Whoever only looks or waits has not failed when a person ends it.
    if (error instanceof EndedByPerson || (context.cancelled.aborted && !changesCluster(step)))
      return { step, how: 'stopped', text: errorMessage(error) };
    // A leader that does not hand over is not defragmented either.
    if (error instanceof EndOfRun || step.kind === 'move-leader')
      return { step, how: 'failed', ends: true, text: errorMessage(error) };
    const text = `${stepName(step)} failed: ${errorMessage(error)}`;
    // What follows would be refused, too.
    return { step, how: 'failed', ...(isDenied(error) && { ends: true }), text };
  }
}
