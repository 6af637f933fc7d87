import type { ActionId } from '../core/option-values.ts';
import type { ClusterView, MemberView } from '../view/view.ts';
import { planDefragmentation } from './defrag.ts';
import { planDisarm } from './disarm.ts';
import { planDrainReady } from './drain-ready.ts';
import type { ActionPlan, NoPlan } from './plan.ts';
import { planRescue } from './rescue.ts';
import { planCompaction, planMoveLeader } from './single-step.ts';
import type { LocalDiskSpace } from './space.ts';

/** An entry of the screen's action menu. It is planned with default options. */
export type ActionEntry = {
  readonly id: ActionId;
  readonly title: string;
  /** Whether the action needs a selected member (`member`) or falls back to the healthiest one (`any member`). */
  readonly target?: 'member' | 'any member' | undefined;
  readonly plan: (view: ClusterView, member: MemberView | undefined, disk?: LocalDiskSpace) => ActionPlan | NoPlan;
};

const defaultDefragRequest = { compaction: false, moveLeader: false, isWholeCluster: true };
/** Must exceed the minute of uptime that a restarted voter needs to count as healthy. */
const drainTimeoutSeconds = 300;

/** `snapshot` needs a file path, so it is available only as a command. */
export const screenActions: readonly ActionEntry[] = [
  {
    id: 'rescue',
    title: 'free space in a full database and disarm the alarm',
    plan: (view, _, disk) => planRescue(view, disk),
  },
  {
    id: 'defrag',
    title: 'defragment all members, the leader last',
    plan: (view, _, disk) => planDefragmentation(view, defaultDefragRequest, disk),
  },
  { id: 'compact', title: 'compact old revisions', plan: (view) => planCompaction(view, undefined) },
  { id: 'disarm', title: 'disarm the NOSPACE alarm once there is space', plan: (view) => planDisarm(view) },
  {
    id: 'move-leader',
    title: 'move the leader to the selected member, or the healthiest follower',
    target: 'any member',
    plan: planMoveLeader,
  },
  {
    id: 'drain-ready',
    title: 'prepare the selected member for shutdown',
    target: 'member',
    plan: (view, member) =>
      member === undefined
        ? { kind: 'refused', reason: 'no member is selected', advice: 'select one in the table with Up and Down' }
        : planDrainReady(view, member, drainTimeoutSeconds),
  },
];
