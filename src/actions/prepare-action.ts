import { type ConnectionHere, located } from '../collector/write-log/connection-here.ts';
import { type ActionPlan, isPlan, type NoPlan } from '../model/actions/plan.ts';
import type { DiskHere } from '../model/actions/room.ts';
import { capitalised } from '../model/basics/capitalised.ts';
import { type Ask, agreeTo } from '../model/basics/consent.ts';
import { mayStandStill } from '../model/maintenance/voter-problems.ts';
import type { ClusterView } from '../model/view/view.ts';
import { closing } from '../system/closing.ts';
import type { ActionOptions } from './action-context.ts';
import { type ActionRun, runPlan } from './run-plan.ts';
import { diskHere } from './snapshot/disk-room.ts';
import { lookUntil, watchCluster } from './watch-cluster.ts';

export type MakePlan = (view: ClusterView, disk?: DiskHere) => ActionPlan | NoPlan;

/** A plan, and the only way to run it: through the question. */
export type PreparedAction = {
  readonly plan: ActionPlan;
  /** Undefined when the person does not agree. */
  readonly agree: (ask: Ask) => Promise<ActionRun | undefined>;
};

/** Looks at the cluster and plans. What speaks against it for a moment only is waited for. */
export async function prepareAction(
  makePlan: MakePlan,
  given: ConnectionHere,
  signal: AbortSignal,
  options: ActionOptions = {},
): Promise<PreparedAction | NoPlan> {
  const connection = await located(given);
  using watch = closing(watchCluster(connection, signal));
  const disk = await diskHere(connection);
  const { view, value } = await lookUntil(
    watch,
    (now) => ({ plan: makePlan(now, disk), isSure: !mayStandStill(now) }),
    ({ plan: made, isSure }) => isSure && (isPlan(made) || made.kind === 'nothing'),
  );
  const { plan } = value;
  if (!isPlan(plan)) return plan;
  const question = plan.confirm && { text: `${capitalised(plan.title)}.`, confirm: plan.confirm };
  return {
    plan,
    agree: (ask) => agreeTo({ question, run: runPlan(plan, view.clusterId, connection, options) }, ask),
  };
}
