import type { ActionId } from '../basics/action-id.ts';
import type { ClusterView, MemberView } from '../view/view.ts';
import { planDefragmentation } from './defrag.ts';
import { planDisarm } from './disarm.ts';
import { planDrainReady } from './drain-ready.ts';
import type { ActionPlan, NoPlan } from './plan.ts';
import { planRescue } from './rescue.ts';
import type { DiskHere } from './room.ts';
import { planCompaction, planMoveLeader } from './single.ts';

/** An action as it is listed and planned without any flags. */
export type ActionEntry = {
  readonly id: ActionId;
  readonly title: string;
  /** Whether it is about a member: without one there is nothing to plan, or the fittest is taken. */
  readonly about?: 'member' | 'any member' | undefined;
  readonly plan: (view: ClusterView, member: MemberView | undefined, disk?: DiskHere) => ActionPlan | NoPlan;
};

const usualDefrag = { compaction: true, moveLeader: false, wholeCluster: true };
/** Others that have just started count as sound after a minute. */
const readySeconds = 300;

/** ★ What can be done from the screen. A snapshot wants a place for its file, and is a command alone. */
export const actions: readonly ActionEntry[] = [
  {
    id: 'rescue',
    title: 'free space in a full database and disarm the alarm',
    plan: (view, _, disk) => planRescue(view, disk),
  },
  {
    id: 'defrag',
    title: 'defragment all members, the leader last',
    plan: (view, _, disk) => planDefragmentation(view, usualDefrag, disk),
  },
  { id: 'compact', title: 'compact old revisions', plan: (view) => planCompaction(view, undefined) },
  { id: 'disarm', title: 'disarm the NOSPACE alarm once there is space', plan: (view) => planDisarm(view) },
  {
    id: 'move-leader',
    title: 'move the leader to the selected member, or the healthiest follower',
    about: 'any member',
    plan: planMoveLeader,
  },
  {
    id: 'drain-ready',
    title: 'prepare the selected member for shutdown',
    about: 'member',
    plan: (view, member) =>
      member === undefined
        ? { kind: 'refused', because: 'no member is selected', first: 'select one in the table with Up and Down' }
        : planDrainReady(view, member, readySeconds),
  },
];
