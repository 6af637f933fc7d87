import type { CheckId } from '../basics/check-id.ts';
import { formatDuration } from '../basics/format.ts';
import { type Reading, type Unknown, unknownReasons } from '../basics/reading.ts';
import { isBeyondBound } from '../basics/severity.ts';
import type { Commands } from '../commands/commands.ts';
import type { Moment } from '../history/moment.ts';
import { type AnyMetricId, isInRegistry, readingOf } from '../metrics/own-metrics.ts';
import { type CheckTraits, type Levels, registry } from '../metrics/registry.ts';
import type { CheckBounds, LevelsOf } from '../metrics/thresholds.ts';
import { whyRefused } from '../sample/refusal.ts';
import type { Facts } from '../view/derive-view.ts';
import type { Alert, Finding, UnmeasuredCheck } from '../view/finding.ts';
import type { MemberView } from '../view/view.ts';

/**
 * One check: a row of the table in checks.ts. It compares several members or numbers, or reports the level of one
 * metric.
 */
export type Check = CheckTraits & {
  readonly id: CheckId;
  readonly title: string;
  /** What it reads, for the documentation. */
  readonly reads: string;
  /** The unit of the check's thresholds, for the documentation. */
  readonly thresholdUnit?: string | undefined;
  /** The metric that it reads, when it is only one; the list of passed checks shows its values. */
  readonly metric?: AnyMetricId | undefined;
  /** What the list of passed checks shows for a member, when the check reads no single metric. */
  readonly shows?: ((member: MemberView, at: number) => string | undefined) | undefined;
  /**
   * Bounds of a number that is no metric of the registry, in the unit that `reads` names. The configuration can
   * replace them.
   */
  readonly levels?: Levels | undefined;
  /** What is wrong with a member; undefined when all is well with it. */
  readonly ofMember?:
    | ((member: MemberView, context: CheckContext, facts: Facts) => CheckFinding | undefined)
    | undefined;
  /** What else is wrong, of the cluster unless the finding names a subject; `[]` when all is well. */
  readonly evaluate?: ((facts: Facts, context: CheckContext) => CheckFinding | readonly CheckFinding[]) | undefined;
  /**
   * The subjects that it cannot measure now, and why: without a finding these have not passed. Unless given, members without a number for
   * `metric`; without a metric the cluster, while no member answers the API.
   */
  readonly unmeasured?: ((facts: Facts, context: CheckContext) => Unmeasured | readonly Unmeasured[]) | undefined;
  /** Why the check can never apply to these members; it then counts as switched off, not as passed. */
  readonly notApplicable?: ((members: readonly MemberView[]) => string | undefined) | undefined;
  /** Whether the subject, a member or the cluster, cannot be measured now, so that its alert neither continues nor ends. */
  readonly unknown?: ((facts: Facts, member: MemberView | undefined) => boolean) | undefined;
  /** The text of the event when the alert ends; a general text unless given. */
  readonly cleared?: ((alert: Alert, after: string) => string) | undefined;
  /** Writes no events, because another event reports the same. */
  readonly silent?: boolean | undefined;
  /** Wakes nobody: the daemon writes one line of information, and no alert fires. */
  readonly quiet?: boolean | undefined;
};

/** What a check returns: its id is added to it, and the subject where it names none. */
export type CheckFinding = Omit<Finding, 'check' | keyof Subject> & Partial<Subject>;
type Subject = Pick<Finding, 'subjectType' | 'subject' | 'subjectName'>;
export type Unmeasured = Omit<UnmeasuredCheck, 'check'>;

/** What a check may read beside the facts. */
export type CheckContext = {
  readonly moment: Moment;
  readonly levelsOf: LevelsOf;
  /** Those of the sample before. */
  readonly alerts?: readonly Alert[] | undefined;
  /** See `Commands`. */
  readonly etcdctl: Commands['etcdctl'];
  /** The member that this daemon is responsible for. Without its metrics, nobody monitors its disk. */
  readonly localId?: string | undefined;
  /** The bounds of this check, with the changes of the configuration. */
  readonly bounds: Levels & CheckBounds;
};

/** The context without the bounds, which differ for each check. */
export type ChecksContext = Omit<CheckContext, 'bounds'>;

export const ofMember = ({ id, label }: Pick<MemberView, 'id' | 'label'>) =>
  ({ subjectType: 'member', subject: id, subjectName: label }) as const;

export const ofCluster = { subjectType: 'cluster', subject: 'cluster', subjectName: 'cluster' } as const;

/** The severity, value and bound of a reading that is out of bounds; undefined for any other reading. */
export function breachOf({ value, level }: Reading, levels: Levels | undefined) {
  if (value === undefined || !isBeyondBound(level)) return undefined;
  return { severity: level, value, threshold: levels?.[level] };
}

/** A reason, or how many seconds of history are missing. */
type Reason = string | number | Pick<Unmeasured, 'text' | 'reason' | 'secondsLeft'>;

/** The members that a check cannot measure; `why` returns the reason, or undefined for members that it can. */
export function unmeasuredMembers(
  facts: Facts,
  why: (member: MemberView) => Reason | undefined,
): readonly Unmeasured[] {
  const unmeasured: Unmeasured[] = [];
  for (const member of facts.members) {
    if (member.role === 'unstarted') continue;
    const reason = member.access === 'down' ? memberDown : why(member);
    if (reason !== undefined) unmeasured.push({ subject: member.id, subjectName: member.label, ...reasonOf(reason) });
  }
  return unmeasured;
}

/** The same for a check that reads one metric. */
export function unmeasuredReadings(facts: Facts, metric: AnyMetricId): readonly Unmeasured[] {
  return unmeasuredMembers(facts, (member) => {
    const { level, unknown } = readingOf(member, metric);
    if (level !== 'unknown' || unknown === undefined) return undefined;
    return (unknown.reason === 'not-allowed' && whyRefused(facts)) || whyUnknown(metric, unknown);
  });
}

/** The same for a check that reads the metrics page itself. */
export const withoutMetrics = (facts: Facts): readonly Unmeasured[] =>
  unmeasuredMembers(facts, ({ sample }) => (sample.metrics ? undefined : noMetrics));

/** A check that cannot measure the cluster. */
export const unmeasuredCluster = (why: Reason): Unmeasured => ({
  subject: 'cluster',
  subjectName: 'cluster',
  ...reasonOf(why),
});

/** For a check that needs the API: it cannot measure the cluster when no member answers the API. */
export const unmeasuredWithoutApi = (facts: Facts): Unmeasured | [] =>
  facts.members.some(({ sample }) => sample.status !== undefined) ? [] : unmeasuredCluster(whyRefused(facts) ?? noApi);

/** "needs 4m12s more of history". */
export function needsHistory(seconds: number): Exclude<Reason, string | number> {
  const secondsLeft = Math.max(1, Math.ceil(seconds));
  return { text: unknownReasons.collecting.text(formatDuration(secondsLeft)), reason: 'collecting', secondsLeft };
}

const noApi = { reason: 'no-api', text: 'the API of all members is unreachable' } as const;
const memberDown = { reason: 'down', text: unknownReasons.down.text } as const;

export const noMetrics = unknownReasons['no-metrics'].text;

const reasonOf = (why: Reason): Exclude<Reason, string | number> => {
  if (typeof why === 'number') return needsHistory(why);
  return typeof why === 'string' ? { text: why } : why;
};

/** Why nobody knows the number of a metric. */
export function whyUnknown(metric: AnyMetricId, unknown: Unknown): Exclude<Reason, string | number> {
  if (unknown.reason === 'collecting') return needsHistory(unknown.secondsLeft);
  const { reason } = unknown;
  const { text } = unknownReasons[reason];
  if (reason !== 'not-exposed' || !isInRegistry(metric)) return { reason, text };
  const { needs, sinceVersion } = registry[metric];
  if (needs) return { text: `exposed only with ${needs}` };
  return { reason, text: sinceVersion ? `${text} (since ${sinceVersion})` : text };
}

/** What a check cannot measure that does not say so itself. */
export const usualUnmeasured = ({ metric }: Check): NonNullable<Check['unmeasured']> =>
  metric === undefined ? unmeasuredWithoutApi : (facts) => unmeasuredReadings(facts, metric);

/** What to do about a finding, for the check and for each rule set that has a rule for the same fault. */
export const remedies = {
  'member-down': "Check the member's process, log and network. Do not stop another voter.",
  'file-system-hung':
    "Check the disk, server or FUSE daemon behind the mount, and the kernel log (dmesg). Keep etcd's data on a local disk.",
  'quorum-lost':
    'Start the missing voters first. Only if their data is permanently lost, take a snapshot of a remaining voter and restore from it.',
  'leader-changes':
    'If nobody moved the leader, check its disk, its CPU and the peer network: late heartbeats cause elections.',
  'even-members':
    'Add a member to get an odd number of voters. Or remove one: a permanently lost member if there is one, otherwise only while all are healthy.',
  'too-many-members':
    'Remove members one at a time until five or seven remain: permanently lost ones first, others only while all are healthy.',
  'client-url-without-tls': 'Use https in --advertise-client-urls and --listen-client-urls, then restart the member.',
  'growth-forecast':
    'Find the writer and verify that compaction is running, then free space (etcdoc defrag --cluster).',
  fragmentation: 'Defragment during low traffic, one member at a time, the leader last (etcdoc defrag --cluster).',
  'defrag-in-flight': 'Wait for it to finish before you touch another member.',
  'learner-stuck':
    'A learner also stalls while it receives a snapshot. Only if its log shows none, remove it and add it again with an empty data directory: the voters have all data.',
  'alarm-corrupt':
    'Compare the data of all members (etcdoc diagnose hashkv). Replace a member only if it differs and all others agree, and take a snapshot of it first.',
  learner: 'Promote it once it has caught up. K3s and RKE2 do that automatically.',
} as const satisfies Partial<Record<CheckId, string>>;
