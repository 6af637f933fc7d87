import type { ActionId } from '../basics/action-id.ts';
import type { Confirmation } from '../basics/consent.ts';
import type { Step } from '../basics/step.ts';
import type { KnownAlarm } from '../sample/alarms.ts';
import type { ClusterView } from '../view/view.ts';
import type { DefragRule } from './defrag-rule.ts';

export type NamedMember = { readonly id: string; readonly label: string };

/** ★ One thing that is done, with all that is needed to say it in words; see steps.ts. */
export type PlanStep =
  | CompactStep
  | DefragmentStep
  | MoveLeaderStep
  | CompareStep
  | DisarmStep
  | TryWriteStep
  | ContentsStep
  | GrowthStep
  | ReadyStep
  | BackStep
  | ReleaseStep
  | SnapshotStep;

export type CompactStep = {
  readonly kind: 'compact';
  /** Undefined for the revision that is the latest then. */
  readonly revision?: bigint | undefined;
};

export type DefragmentStep = {
  readonly kind: 'defragment';
  readonly member: NamedMember;
  readonly sizeBytes?: number | undefined;
  readonly inUseBytes?: number | undefined;
  /** How long it will probably take. */
  readonly seconds?: number | undefined;
  /** Whether it leads now, and whether it hands over before if it leads then. */
  readonly leads: boolean;
  readonly handsOver: boolean;
  /** Whether to stop when its data alone fills the quota. */
  readonly needsRoom?: boolean | undefined;
  /** Undefined defragments whatever the sizes are. */
  readonly due?: (DefragDue & { readonly now: boolean }) | undefined;
};

/** When a defragmentation is due. It is looked at when the member's turn comes, because a compaction changes the sizes. */
export type DefragDue = {
  readonly rule: DefragRule;
  /** The quota that a person gave; undefined takes that of the member. */
  readonly quotaBytes?: number | undefined;
};

export type MoveLeaderStep = {
  readonly kind: 'move-leader';
  readonly from: NamedMember;
  /** Undefined for the voter that is the fittest then. */
  readonly to?: NamedMember | undefined;
};

/** Fails unless all voters hold the same data. */
export type CompareStep = { readonly kind: 'compare' };

export type DisarmStep = {
  readonly kind: 'disarm';
  readonly alarms: readonly KnownAlarm[];
  /** The share of its quota up to which a member is not full any more. */
  readonly below: number;
  /** The quota that a person gave; undefined takes that of each member. */
  readonly quotaBytes?: number | undefined;
};

/** Puts a key with a lease, which ends at once. */
export type TryWriteStep = { readonly kind: 'try-write' };

/** Counts what is in the database, by resource. */
export type ContentsStep = { readonly kind: 'contents' };

/** Watches how fast the data grows, and who writes it. */
export type GrowthStep = { readonly kind: 'growth'; readonly seconds: number };

/** Waits until a member can be taken down; `seconds` at most. */
export type ReadyStep = {
  readonly kind: 'ready';
  readonly member: NamedMember;
  readonly seconds: number;
  /** Whether it may still lead then, because the leader is moved after this step. */
  readonly mayLead: boolean;
};

/** Waits until a member has been away and is back in step; `seconds` at most. */
export type BackStep = {
  readonly kind: 'back';
  readonly member: NamedMember;
  readonly seconds: number;
  /** Its process counts as restarted when it started after this, wall ms; undefined for the beginning of the step. */
  readonly since?: number | undefined;
};

/** Lets others be treated again, because the member is not taken down. */
export type ReleaseStep = { readonly kind: 'release'; readonly member: NamedMember };

export type SnapshotStep = {
  readonly kind: 'snapshot';
  readonly member: NamedMember;
  /** Undefined for standard output. */
  readonly file?: string | undefined;
  /** Whether a file of this name may be replaced. */
  readonly replace: boolean;
  /** The size of its database now. */
  readonly bytes?: number | undefined;
};

/** What will be done, to whom and in which order. It is shown before a person agrees to it. */
export type ActionPlan = {
  readonly action: ActionId;
  /** What is done, as it stands behind "to": "defragment 3 members, one after the other". */
  readonly title: string;
  readonly steps: readonly PlanStep[];
  /** Members that are left out, each with the reason. */
  readonly skipped?: readonly string[] | undefined;
  /** What clients and the cluster can lose meanwhile. */
  readonly cautions: readonly string[];
  /** What a person types to agree; undefined when nothing in the cluster is changed. */
  readonly confirm?: Confirmation | undefined;
  /** Whether each step needs the one before it: then a failure ends the run, whatever a person said of errors. */
  readonly endsAtFailure?: boolean | undefined;
  /** Members that are away, and that a person does without: the run does not look at them. */
  readonly without?: readonly NamedMember[] | undefined;
  /** What a person does next, seen by the cluster as it is after the run. */
  readonly next?: ((now: ClusterView, isDone: boolean) => Step | undefined) | undefined;
  /** The steps that are left, in the order that is right for the cluster as it is by now. */
  readonly adapt?: ((left: readonly PlanStep[], view: ClusterView) => readonly PlanStep[]) | undefined;
};

/** Why there is no plan: it would do harm, there is nothing to do, or nothing is known of the cluster. */
export type NoPlan = {
  readonly kind: 'refused' | 'nothing' | 'unknown';
  readonly because: string;
  /** What to do first. */
  readonly first?: Step | undefined;
};

export const refused = (because: string, first?: Step): NoPlan => ({ kind: 'refused', because, first });
export const nothingToDo = (because: string): NoPlan => ({ kind: 'nothing', because });
export const isPlan = (planned: ActionPlan | NoPlan): planned is ActionPlan => 'steps' in planned;

/** The cluster is named by the first digits of its id: names of members are often the same in several clusters. */
export function confirmCluster({ clusterId = '' }: Pick<ClusterView, 'clusterId'>): Confirmation {
  return { word: clusterId.slice(0, 4), what: `the first digits of the cluster id ${clusterId}` };
}

export const confirmMember = ({ label }: NamedMember): Confirmation => ({
  word: label,
  what: 'the name of the member',
});
