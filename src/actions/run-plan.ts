import { setTimeout as pause } from 'node:timers/promises';
import type { MemberWatch } from '../collector/poll/watch-members.ts';
import type { Connection } from '../collector/wire/connection.ts';
import { isDenied } from '../collector/wire/grpc/rpc-error-text.ts';
import { createMemberClients } from '../collector/wire/member-clients.ts';
import { type ActionEvent, concludeAction, lostEffects, type StepOutcome } from '../model/actions/outcome.ts';
import type { ActionPlan, PlanStep } from '../model/actions/plan.ts';
import { canBeLost, changesCluster, type StepVerdict, stepName, stepVerdict, stop } from '../model/actions/steps.ts';
import { formatDuration } from '../model/basics/format.ts';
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
import { createGuard } from './guard.ts';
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
    const watch = watchCluster(connection, ended.signal, plan.without);
    const outcomes: StepOutcome[] = [];
    const deadlineMs = connection.commandTimeoutMs;
    const clients = createMemberClients({ members: [], clusterId }, connection);
    const guard = createGuard(plan, { watch, clients, clusterId, cancelled, deadlineMs });
    let left = plan.steps;
    try {
      for (let [first] = left; first !== undefined && !cancelled.aborted; [first] = left) {
        yield progress('looking at the cluster');
        const whyNot = yield* guard.before(first);
        const { view, value: next } = await lookUntil(
          watch,
          nextStep(plan, left, clusterId),
          ({ verdict }) => verdict.go !== 'stop' || whyNot !== undefined,
        );
        if (cancelled.aborted) break;
        clients.see(view);
        const context = { ...clients, ...lookingBy(watch), connection, view, options, cancelled, deadlineMs };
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
    } finally {
      const isReady = left.length === 0 && plan.steps.some(({ kind }) => kind === 'ready');
      await guard.end(isReady && outcomes.every(({ how }) => how !== 'failed') ? 'ready' : 'over');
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
    const verdict = isOther ? stop(`another cluster answers now: ${view.clusterId}`) : stepVerdict(step, view);
    return { step, rest, verdict };
  };

/** The cluster at the end of a run. What seems to be lost for a moment only is not. */
async function lastLook(
  plan: ActionPlan,
  watch: MemberWatch,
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
  yield progress(`waiting for ${formatDuration(pauseMs / 1000)}, as asked`);
  await pause(pauseMs, undefined, { signal: cancelled }).catch(() => undefined);
}

function lookingBy(watch: MemberWatch): Pick<StepContext, 'look'> {
  let last = Number.NEGATIVE_INFINITY;
  return {
    look: async (afterMs = 250) => {
      await pause(Math.max(0, last + afterMs - performance.now()));
      const view = await watch.now();
      last = performance.now();
      if (view === undefined) throw new Error('the run has ended');
      return view;
    },
  };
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
