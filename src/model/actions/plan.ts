import type { Confirmation } from '../core/consent.ts';
import type { GuardFailure } from '../core/guard.ts';
import type { ActionId, IgnorableReason } from '../core/option-values.ts';
import type { Step } from '../core/step.ts';
import type { KnownAlarm } from '../sample/alarms.ts';
import type { ClusterView } from '../view/view.ts';
import type { DefragRule } from './defrag-rule.ts';

export type NamedMember = { readonly id: string; readonly label: string };

/** One step of an action, with all the data needed to describe it. See steps.ts. */
export type PlanStep =
  | CompactStep
  | DefragmentStep
  | MoveLeaderStep
  | CompareStep
  | DisarmStep
  | TryWriteStep
  | GrowthStep
  | WaitUntilSafeStep
  | WaitForRestartStep
  | ReleaseStep
  | SnapshotStep;

export type CompactStep = {
  readonly kind: 'compact';
  /** Defaults to the latest revision when the step runs. */
  readonly revision?: bigint | undefined;
  /** The estimated duration. */
  readonly seconds?: number | undefined;
  /** Runs even if the history is compacted, to wait until the members have removed it. */
  readonly isRescue?: boolean | undefined;
};

export type DefragmentStep = {
  readonly kind: 'defragment';
  readonly member: NamedMember;
  readonly sizeBytes?: number | undefined;
  readonly inUseBytes?: number | undefined;
  /** The estimated duration. */
  readonly seconds?: number | undefined;
  /** Whether the member is the leader at planning time. `movesLeader` applies if it is the leader at run time. */
  readonly isLeader: boolean;
  readonly movesLeader: boolean;
  /** Skips a member that has room and nothing to free, and stops the run if it still fills its quota afterwards. */
  readonly isRescue?: boolean | undefined;
  /** If omitted, the member is always defragmented. `isMet` is the rule's result at planning time. */
  readonly condition?: (DefragCondition & { readonly isMet: boolean }) | undefined;
};

/** Evaluated right before each member's step, because a compaction changes the sizes. */
export type DefragCondition = {
  readonly rule: DefragRule;
  /** Overrides the member's quota. */
  readonly quotaBytes?: number | undefined;
};

export type MoveLeaderStep = {
  readonly kind: 'move-leader';
  readonly from: NamedMember;
  /** Defaults to the healthiest follower when the step runs. */
  readonly to?: NamedMember | undefined;
  /** The step takes back an earlier transfer of this run, so it also runs while another voter is unhealthy. */
  readonly isUndo?: boolean | undefined;
};

/** Fails unless all voters hold the same data. */
export type CompareStep = { readonly kind: 'compare' };

export type DisarmStep = {
  readonly kind: 'disarm';
  readonly alarms: readonly KnownAlarm[];
  /** The share of its quota above which a member still counts as full. */
  readonly maxUsedRatio: number;
  /** Overrides each member's quota. */
  readonly quotaBytes?: number | undefined;
};

/** Puts a key with a lease, and revokes the lease immediately. */
export type TryWriteStep = { readonly kind: 'try-write' };

/** Watches how fast the data grows, and who writes it. */
export type GrowthStep = { readonly kind: 'growth'; readonly seconds: number };

/** Waits up to `seconds` until a member is safe to stop. */
export type WaitUntilSafeStep = {
  readonly kind: 'ready';
  readonly member: NamedMember;
  readonly seconds: number;
  /** The member is allowed to be the leader, because a leader transfer follows this step. */
  readonly allowsLeader: boolean;
  /** The user has agreed to a transfer, in case the member is the leader when the gate opens. */
  readonly canMoveLeader: boolean;
  readonly ignoredReasons?: readonly IgnorableReason[] | undefined;
};

/** Waits up to `seconds` until a member has restarted and caught up. */
export type WaitForRestartStep = {
  readonly kind: 'back';
  readonly member: NamedMember;
  readonly seconds: number;
  /** A restart after this time (wall ms) counts. Defaults to the member's approval, or else `plannedAt`. */
  readonly since?: number | undefined;
  readonly plannedAt: number;
  /** With the default timeout, the wait ends early if the member does not go down. */
  readonly hasExplicitTimeout?: boolean | undefined;
};

/** Releases the maintenance lock, because the member stays up. */
export type ReleaseStep = { readonly kind: 'release'; readonly member: NamedMember };

export type SnapshotStep = {
  readonly kind: 'snapshot';
  /** The preferred source. If the run cannot confirm it, the run takes the first confirmed one of `fallbacks`. */
  readonly member: NamedMember;
  readonly fallbacks: readonly NamedMember[];
  /** Undefined for standard output. */
  readonly file?: string | undefined;
  /** Only a confirmed snapshot replaces a file. */
  readonly overwrite: boolean;
  /** The database size at planning time. */
  readonly bytes?: number | undefined;
};

/** The steps of an action, which the user sees before confirming. */
export type ActionPlan = {
  readonly action: ActionId;
  /** A verb phrase: "defragment 3 members, one at a time". */
  readonly title: string;
  readonly steps: readonly PlanStep[];
  /** One reason for each skipped member. */
  readonly skipped?: readonly string[] | undefined;
  /** Why a part of the request cannot be done from this host. A successful run then ends as `unknown`. */
  readonly incompleteReason?: string | undefined;
  /** Risks for clients and the cluster during the run. */
  readonly cautions: readonly string[];
  /** Undefined if the plan does not change the cluster. */
  readonly confirm?: Confirmation | undefined;
  /** Each step depends on the previous one, so a failure stops the run despite --continue-on-error. */
  readonly stopsOnFailure?: boolean | undefined;
  /** Down members that the user excluded with --without. The run ignores them. */
  readonly excludedMembers?: readonly NamedMember[] | undefined;
  /** Suggests the user's next step, given the view after the run. */
  readonly suggestNext?: ((view: ClusterView, isDone: boolean) => Step | undefined) | undefined;
  /** Returns the step that takes back a completed step, for a run that then fails. */
  readonly undo?: ((done: PlanStep, view: ClusterView) => PlanStep | undefined) | undefined;
  /** Reorders the remaining steps for the current state of the cluster. */
  readonly reorder?: ((remaining: readonly PlanStep[], view: ClusterView) => readonly PlanStep[]) | undefined;
};

/** The action is unsafe (`refused`) or unnecessary (`nothing`), or the state of the cluster is `unknown`. */
export type NoPlan = {
  readonly kind: 'refused' | 'nothing' | 'unknown';
  readonly reason: string;
  readonly advice?: Step | undefined;
};

export const refuseAction = (reason: string, advice?: Step): NoPlan => ({ kind: 'refused', reason, advice });
export const toNoPlan = ({ kind, reason, advice }: GuardFailure): NoPlan => ({
  kind: kind === 'blocked' ? 'refused' : 'unknown',
  reason,
  advice,
});
export const skipAction = (reason: string): NoPlan => ({ kind: 'nothing', reason });
export const isPlan = (planned: ActionPlan | NoPlan): planned is ActionPlan => 'steps' in planned;

/** Asks for the first digits of the cluster id, because several clusters often use the same member names. */
export function confirmCluster({ clusterId = '' }: Pick<ClusterView, 'clusterId'>): Confirmation {
  return { word: clusterId.slice(0, 4), description: `the first digits of the cluster id ${clusterId}` };
}

export const confirmMember = ({ label }: NamedMember): Confirmation => ({
  word: label,
  description: 'the name of the member',
});
