import { unknownReasons } from '../../core/reading.ts';
import { getSeverityMarker, isBreached, type Level } from '../../core/severity.ts';
import { timings } from '../../core/timings.ts';
import { type AnyMetricId, getReading, isInRegistry, type Readings } from '../../metrics/custom-metrics.ts';
import type { MetricId } from '../../metrics/registry.ts';
import {
  findStalledScrapeUrl,
  getAccess,
  hasNoData,
  hasOnlyTunnel,
  isLearner,
  isScrapeSkipped,
  isStatusDenied,
  isWitnessed,
} from '../../sample/access.ts';
import { explainDenial } from '../../sample/connection-errors.ts';
import type { MemberSample, SampleError } from '../../sample/sample.ts';
import { isAlarmActive } from '../alarms.ts';
import type { Alarm, HealthLabel, MemberView } from '../view.ts';
import { getCurrentState, hasIssue, type MemberState, type StartPhase } from './member-state.ts';
import { hasNeverSeenLeader, isPeerPortWaiting } from './starting.ts';

type HealthFacts = {
  readonly member: MemberSample;
  readonly readings: Readings;
  /** The member's own alarms. */
  readonly alarms: readonly Alarm[];
  readonly secondsSinceRestart: number;
  readonly state: MemberState;
  readonly reads: MemberView['reads'];
  readonly slowness: MemberView['slowness'];
  /** Whether a breach of this metric is expected, such as the after-effect of an outage. */
  readonly isExpected: (metric: MetricId) => boolean;
  /** Whether any endpoint's API responds. If none does, that is one cluster finding rather than one per member. */
  readonly isApiReachable: boolean;
};

/** One value of the HEALTH column. */
type HealthRule = {
  readonly label: HealthLabel;
  readonly level: Level;
  readonly matches: (facts: HealthFacts) => boolean;
  /** Describes the problem and its fix. Defaults to `describeMissingAccess`. */
  readonly text?: (member: MemberSample, facts: HealthFacts) => string | undefined;
};

/** The first matching rule wins. */
const healthRules: readonly HealthRule[] = [
  {
    label: 'UNSTARTED',
    level: 'warning',
    matches: isInState('never-started'),
    text: () => 'was added but never started; start etcd with this peer URL, or remove the member',
  },
  {
    label: 'DEFRAG',
    level: 'warning',
    matches: (facts) => hasIssue(facts, 'defragmenting'),
    text: () => 'is being defragmented; its clients are blocked until it finishes',
  },
  { label: 'UNKNOWN', level: 'unknown', matches: isInState('unknown'), text: describeUnavailable },
  { label: 'STARTING', level: 'critical', matches: isInState('starting'), text: describeUnavailable },
  { label: 'HUNG', level: 'critical', matches: isInState('hung'), text: describeUnavailable },
  { label: 'DOWN', level: 'critical', matches: isInState('down', 'stopping'), text: describeUnavailable },
  {
    label: 'CORRUPT',
    level: 'critical',
    matches: (facts) => hasIssue(facts, 'corrupt'),
    text: () =>
      'alarm CORRUPT: members disagree on data; compare all of them before you replace one (etcdoc diagnose hashkv)',
  },
  {
    label: 'DIVERGED',
    level: 'critical',
    matches: (facts) => hasIssue(facts, 'diverged'),
    text: () => 'its revision differs from the other members at the same raft index (etcdoc diagnose hashkv)',
  },
  {
    label: 'NOSPACE',
    level: 'critical',
    matches: (facts) => isAlarmActive(facts, 'NOSPACE'),
    text: () => 'alarm NOSPACE: no writes until space is freed and the alarm disarmed',
  },
  {
    label: 'NOLEADER',
    level: 'critical',
    matches: (facts) => hasIssue(facts, 'no-leader'),
    text: () => 'sees no leader, so it serves no writes and no linearizable reads',
  },
  {
    label: 'STALLED',
    level: 'critical',
    matches: (facts) => hasIssue(facts, 'stalled'),
    text: () => 'its replication is stalled, so it does not count toward quorum',
  },
  {
    label: 'STALLED',
    level: 'critical',
    matches: (facts) => hasIssue(facts, 'not-serving'),
    text: () => 'replicates entries, but its clients wait',
  },
  { label: 'SLOW', level: 'warning', matches: isSlow },
  { label: 'LAG', level: 'warning', matches: isAnyBreached('raftIndexLag', 'applyBacklog') },
  { label: 'WARN', level: 'warning', matches: (facts) => facts.isApiReachable && hasIssue(facts, 'api-unreachable') },
  { label: 'WARN', level: 'warning', matches: (facts) => hasLevel(facts, isBreached) },
  { label: 'UNKNOWN', level: 'unknown', matches: ({ member }) => isStatusDenied(member) },
  {
    label: 'UNKNOWN',
    level: 'unknown',
    matches: ({ member, reads }) =>
      member.status !== undefined && !isLearner(member) && (reads === 'late' || reads === 'untested'),
    text: (_, { reads }) =>
      reads === 'late' ? 'has not served the last linearizable read in time' : 'has served no recent linearizable read',
  },
  { label: 'NOMETRICS', level: 'unknown', matches: ({ member }) => getAccess(member) === 'api-only' },
  {
    label: 'RESTARTED',
    level: 'ok',
    matches: ({ secondsSinceRestart }) => secondsSinceRestart <= timings.recentRestartSeconds,
  },
  // The metrics or the peers show no problem, but only a read would show that the member serves its clients.
  { label: 'NOAPI', level: 'ok', matches: ({ member }) => member.status === undefined },
];

/** The level is that of the matching rule, raised to critical if any reading is critical. */
export function deriveHealth(facts: HealthFacts): Pick<MemberView, 'health' | 'level' | 'problem'> {
  const { member } = facts;
  const rule = healthRules.find(({ matches }) => matches(facts));
  const problem = rule?.text?.(member, facts) ?? describeMissingAccess(member);
  if (!rule) return { health: 'ok', level: 'ok', problem };
  const isCritical = hasLevel(facts, (level) => level === 'critical');
  return { health: rule.label, level: isCritical ? 'critical' : rule.level, problem };
}

function isInState(...kinds: readonly MemberState['kind'][]) {
  return (facts: HealthFacts) => kinds.includes(getCurrentState(facts).kind);
}

function describeUnavailable(member: MemberSample, facts: HealthFacts): string | undefined {
  const state = getCurrentState(facts);
  const error = formatError(member.statusError);
  if (state.kind === 'starting') return describeStart(member, state.phase);
  if (state.kind === 'stopping')
    return 'is shutting down: its client port is closed, but its process has not exited yet';
  if (state.kind === 'hung') return describeHang(member);
  if (state.kind !== 'unknown') return `unreachable: ${error}`;
  if (state.reason === 'indirect') return `${error}, and its peers do not show its state`;
  if (state.reason === 'local-error') return `not queried: ${error}`;
  if (hasOnlyTunnel(member)) return `cannot be queried: ${error}`;
  return state.reason === 'no-address' ? `no known address is reachable from here: ${error}` : undefined;
}

function describeStart(member: MemberSample, phase: StartPhase): string {
  if (phase === 'joining') return 'was just added and does not serve clients yet';
  if (phase === 'catching-up') return 'is connected to its peers, but does not serve clients yet';
  if (phase === 'loading') return 'is starting and does not serve clients yet';
  const evidence =
    !isPeerPortWaiting(member.peerPort) && hasNeverSeenLeader(member)
      ? 'it serves metrics and has seen no leader yet'
      : 'its peer port responds, but its client port does not yet';
  return `is waiting for its peers: ${evidence}`;
}

/** A slow link is a warning at both ends, but only `slowness` says which member it is due to. */
function isSlow(facts: HealthFacts): boolean {
  if (hasIssue(facts, 'slow-reads')) return true;
  return isAnyBreached('walFsyncP99', 'backendCommitP99', ...(facts.slowness ? [facts.slowness.metric] : []))(facts);
}

function isAnyBreached(...metrics: readonly MetricId[]) {
  return (facts: HealthFacts) => metrics.some((metric) => isBreached(getLevel(facts, metric)));
}

function hasLevel(facts: HealthFacts, matches: (level: Level) => boolean): boolean {
  // This fast path avoids a lookup for each metric.
  if (!Object.values(facts.readings).some(({ level }) => matches(level))) return false;
  return (Object.keys(facts.readings) as AnyMetricId[]).some((metric) => matches(getLevel(facts, metric)));
}

function getLevel(facts: HealthFacts, metric: AnyMetricId): Level {
  const { level } = getReading(facts, metric);
  return isBreached(level) && isInRegistry(metric) && facts.isExpected(metric) ? 'ok' : level;
}

/** The LAG column counts missing entries, but shows a time such as `12s!!` while a member applies entries late. */
export function formatApplyLag({
  applyLagSeconds: { value = 0, level },
  standstillSeconds,
}: Readings): string | undefined {
  if (!isBreached(level) || isBreached(standstillSeconds.level)) return undefined;
  const time = value < 100 ? `${Math.round(value)}s` : `${Math.round(value / 60)}m`;
  return time + getSeverityMarker(level);
}

/** The error comes last, because a narrow screen truncates the text. */
export const describeHang = ({ metrics, statusError }: MemberSample): string =>
  `not responding${metrics ? ', but it serves metrics' : ''} (${formatError(statusError)})`;

/** Describes whether the API or the metrics are unavailable, and how to fix that. */
function describeMissingAccess(member: MemberSample): string | undefined {
  const access = getAccess(member);
  if (isStatusDenied(member) && member.statusError) {
    const { reason } = explainDenial(member.statusError);
    return hasNoData(member) ? reason : `only metrics are available: ${reason}`;
  }
  if (isWitnessed(member))
    return `${member.metrics ? 'only its metrics are available' : 'seen only through its peers'}: ${formatError(member.statusError)}`;
  if (access === 'metrics-only' && member.statusError === undefined) return 'only its metrics are queried';
  if (access === 'metrics-only') return `metrics are reachable, but gRPC fails: ${formatError(member.statusError)}`;
  if (access !== 'api-only') return undefined;
  if (isScrapeSkipped(member)) return 'its metrics were not queried';
  if (findStalledScrapeUrl(member) !== undefined)
    return 'its metrics page times out, so disk latency, RTT and rates are unknown';
  const errors = [member.tunnelError ?? [], member.metricsError ?? []].flat().map(({ text }) => text);
  return `no metrics (${errors.join('; ')}), so disk latency, RTT and rates are unknown; set --listen-metrics-urls (etcd-expose-metrics: true on RKE2 and K3s), or run etcdoc serve on its host`;
}

const formatError = (error: SampleError | undefined): string => error?.text ?? unknownReasons['not-asked'].text;
