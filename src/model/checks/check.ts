import { formatDuration, type Unit } from '../../util/format.ts';
import type { Commands } from '../commands/commands.ts';
import type { CheckId } from '../core/check-id.ts';
import { type Reading, type UnknownValue, unknownReasons } from '../core/reading.ts';
import { isBreached } from '../core/severity.ts';
import type { Moment } from '../history/moment.ts';
import { type AnyMetricId, getReading, isInRegistry } from '../metrics/custom-metrics.ts';
import type { CheckTraits, Levels } from '../metrics/registry/entry.ts';
import { type MetricId, metricRegistry } from '../metrics/registry.ts';
import type { CheckThresholds, LevelsLookup, Thresholds } from '../metrics/thresholds.ts';
import { findDenialReason } from '../sample/connection-errors.ts';
import type { Facts } from '../view/facts.ts';
import type { Alert, Finding, UnmeasuredCheck } from '../view/finding.ts';
import type { MemberView } from '../view/view.ts';

/** An entry in checks.ts. A check compares several members or values, or reports the level of one metric. */
export type Check = CheckTraits & {
  readonly id: CheckId;
  readonly title: string;
  /** The text of its findings is a measurement or in the past tense, so it needs no `past` form. */
  readonly isTextTenseNeutral?: true;
  /** For the documentation only, like `thresholdNote`. */
  readonly inputs: string;
  readonly thresholdNote?: string | undefined;
  /** Set if the check reads a single metric. The list of passed checks shows its values. */
  readonly metric?: AnyMetricId | undefined;
  /** Formats a member's value for the list of passed checks, if `metric` is not set. */
  readonly formatPassed?: ((member: MemberView, at: number) => string | undefined) | undefined;
  /** Default thresholds for a value that is not a registry metric. The config file can override them. */
  readonly levels?: Levels | undefined;
  /** The unit of `levels`. */
  readonly unit?: Unit | undefined;
  /** Returns undefined if the member passes. */
  readonly evaluateMember?: MemberEvaluator | undefined;
  /** Returns `[]` if the check passes. A finding without a subject applies to the cluster. */
  readonly evaluate?: ClusterEvaluator<CheckFinding> | undefined;
  /**
   * Lists the subjects that cannot be measured now, and so have not passed. Defaults to the members without a value for
   * `metric` or, if `metric` is not set, to the cluster while no member's API responds.
   */
  readonly unmeasured?: ClusterEvaluator<UnmeasuredSubject> | undefined;
  /** Returns the reason if the check can never apply to these members. It then counts as disabled, not passed. */
  readonly notApplicable?: ((members: readonly MemberView[], facts: Facts) => string | undefined) | undefined;
  /** Whether the member or cluster cannot be measured now, in which case its alert keeps its state. */
  readonly isInconclusive?: ((facts: Facts, member: MemberView | undefined) => boolean) | undefined;
  /** Overrides the default event text for a cleared alert. `after` is a phrase such as "after 40s". */
  readonly formatCleared?: ((alert: Alert, after: string) => string) | undefined;
  /** Set if another event already reports the same. */
  readonly omitsEvents?: boolean | undefined;
  /** If set, the daemon only logs one info line. */
  readonly neverAlerts?: boolean | undefined;
};

type MemberEvaluator = (member: MemberView, context: CheckContext, facts: Facts) => CheckFinding | undefined;
type ClusterEvaluator<Result> = (facts: Facts, context: CheckContext) => Result | readonly Result[];

/** A finding before `evaluateChecks` adds the check id and the default subject. */
export type CheckFinding = Omit<Finding, 'check' | 'isPending' | keyof Subject> & Partial<Subject>;
type Subject = Pick<Finding, 'subjectType' | 'subject' | 'subjectName'>;
export type UnmeasuredSubject = Omit<UnmeasuredCheck, 'check'>;

export type CheckContext = {
  readonly moment: Moment;
  readonly getLevels: LevelsLookup;
  /** The previous sample's alerts. */
  readonly alerts?: readonly Alert[] | undefined;
  readonly commands: Pick<Commands, 'etcdctl' | 'rescueMember'>;
  /** The member that this daemon is responsible for. Without its metrics, nobody monitors its disk. */
  readonly localId?: string | undefined;
  /** The thresholds that the config file sets. */
  readonly config?: Thresholds | undefined;
  /** This check's thresholds, including overrides from the config file. */
  readonly thresholds: Levels & CheckThresholds;
};

export type SharedCheckContext = Omit<CheckContext, 'thresholds'>;

export const toMemberSubject = ({ id, label }: Pick<MemberView, 'id' | 'label'>) =>
  ({ subjectType: 'member', subject: id, subjectName: label }) as const;

/** Returns undefined unless the reading exceeds a threshold. */
export function toBreach({ value, level }: Reading, levels: Levels | undefined) {
  if (value === undefined || !isBreached(level)) return undefined;
  return { severity: level, value, threshold: levels?.[level] };
}

// Common implementations of `Check.isInconclusive`.
export const isSubjectDown = (_: Facts, member?: MemberView): boolean => member?.access === 'down';
export const lacksMetrics = (_: Facts, member?: MemberView): boolean => member !== undefined && !member.sample.metrics;
export const lacksReading = (metric: MetricId) => (_: Facts, member?: MemberView) =>
  member !== undefined && member.readings[metric].value === undefined;

type ReasonDetails = Pick<UnmeasuredSubject, 'text' | 'reason' | 'secondsLeft' | 'isNotable'>;
/** A number is the missing history, in seconds. */
type UnmeasuredReason = string | number | ReasonDetails;

/** `getReason` returns undefined for a member that the check can measure. */
export function listUnmeasured(
  facts: Facts,
  getReason: (member: MemberView) => UnmeasuredReason | undefined,
): readonly UnmeasuredSubject[] {
  const unmeasured: UnmeasuredSubject[] = [];
  for (const member of facts.members) {
    if (member.role === 'unstarted') continue;
    const reason = member.access === 'down' ? memberDown : getReason(member);
    if (reason !== undefined)
      unmeasured.push({ subject: member.id, subjectName: member.label, ...normalizeReason(reason) });
  }
  return unmeasured;
}

export function listMissingReadings(facts: Facts, metric: AnyMetricId): readonly UnmeasuredSubject[] {
  return listUnmeasured(facts, (member) => {
    const { level, unknown } = getReading(member, metric);
    if (level !== 'unknown' || unknown === undefined) return undefined;
    return (unknown.reason === 'not-allowed' && findDenialReason(facts)) || explainUnknownMetric(metric, unknown);
  });
}

export const listMissingMetrics = (facts: Facts): readonly UnmeasuredSubject[] =>
  listUnmeasured(facts, ({ sample }) => (sample.metrics ? undefined : noMetricsReason));

export const markUnmeasured = (reason: UnmeasuredReason): UnmeasuredSubject => ({
  subject: 'cluster',
  subjectName: 'cluster',
  ...normalizeReason(reason),
});

export const markUnmeasuredIfNoApi = (facts: Facts): UnmeasuredSubject | [] =>
  facts.members.some(({ sample }) => sample.status !== undefined)
    ? []
    : markUnmeasured(findDenialReason(facts) ?? (facts.kubernetes ? needsApi : noApi));

/** "needs 4m12s more of history". */
export function describeMissingHistory(seconds: number): ReasonDetails {
  const secondsLeft = Math.max(1, Math.ceil(seconds));
  return { text: unknownReasons.collecting.text(formatDuration(secondsLeft)), reason: 'collecting', secondsLeft };
}

const noApi = { reason: 'no-api', text: 'the API of all members is unreachable' } as const;
const needsApi = { reason: 'no-api', text: "needs etcd's API, so run etcdoc on a node" } as const;
const memberDown = { reason: 'down', text: unknownReasons.down.text } as const;

export const noMetricsReason = unknownReasons['no-metrics'].text;

const normalizeReason = (reason: UnmeasuredReason): ReasonDetails => {
  if (typeof reason === 'number') return describeMissingHistory(reason);
  return typeof reason === 'string' ? { text: reason } : reason;
};

export function explainUnknownMetric(metric: AnyMetricId, unknown: UnknownValue): ReasonDetails {
  if (unknown.reason === 'collecting') return describeMissingHistory(unknown.secondsLeft);
  const { reason } = unknown;
  const { text } = unknownReasons[reason];
  if (reason !== 'not-exposed' || !isInRegistry(metric)) return { reason, text };
  const { requiredOption, sinceVersion } = metricRegistry[metric];
  if (requiredOption) return { text: `exposed only with ${requiredOption}` };
  return { reason, text: sinceVersion ? `${text} (since ${sinceVersion})` : text };
}

export const getDefaultUnmeasured = ({ metric }: Check): NonNullable<Check['unmeasured']> =>
  metric === undefined ? markUnmeasuredIfNoApi : (facts) => listMissingReadings(facts, metric);

/** Remedies that a built-in check shares with the equivalent rules of the rule sets. */
export const sharedRemedies = {
  'member-down': "Check the member's process, log and network. Do not stop another voter.",
  'file-system-hung':
    "Check the disk, server or FUSE daemon behind the mount, and the kernel log (dmesg). Keep etcd's data on a local disk.",
  'backup-age':
    'Take a snapshot now, then check the backup job, its free disk space and that etcdoc can read its directory.',
  'quorum-lost':
    'Start the missing voters first. Only if their data is permanently lost, rebuild the cluster from the newest data (etcdoc rescue quorum).',
  'leader-changes':
    'If nobody moved the leader, check its disk, its CPU and the peer network: late heartbeats cause elections.',
  'even-members':
    'Add a member to get an odd number of voters. With four or more, you can remove one instead: a permanently lost member if there is one, otherwise only while all are healthy.',
  'too-many-members':
    'Remove members one at a time until five or seven remain: permanently lost ones first, others only while all are healthy.',
  'client-url-without-tls': 'Use https in --advertise-client-urls and --listen-client-urls, then restart the member.',
  'growth-forecast':
    'Find the writer and verify that compaction is running, then free space (etcdoc defrag --cluster).',
  fragmentation: 'Defragment during low traffic, one member at a time, the leader last (etcdoc defrag --cluster).',
  'defrag-in-flight': 'Wait for it to finish before you touch another member.',
  'learner-stuck':
    'A learner also stalls while it receives a snapshot. Only if its log shows none, stop it and replace it (etcdoc rescue member NAME).',
  'alarm-corrupt':
    'Compare the data of all members (etcdoc diagnose hashkv). Replace a member only if it differs and all others agree (etcdoc rescue member NAME).',
  learner: 'Promote it once it has caught up. K3s and RKE2 do that automatically.',
} as const satisfies Partial<Record<CheckId, string>>;
