import { unknownReasons } from '../basics/reading.ts';
import { isBeyondBound, type Level } from '../basics/severity.ts';
import { timings } from '../basics/timings.ts';
import type { CheckTag } from '../basics/traits.ts';
import { type AnyMetricId, isInRegistry, type Readings, readingOf } from '../metrics/own-metrics.ts';
import { type MetricId, registry } from '../metrics/registry.ts';
import { accessOf, metricsNotAsked, refusesStatus, tellsNothing } from '../sample/access.ts';
import { refusalOf } from '../sample/refusal.ts';
import type { MemberSample, SampleError } from '../sample/sample.ts';
import { isOn } from './alarms.ts';
import { currentState, hasIssue, type MemberState, type StartPhase } from './member-state.ts';
import { neverSawLeader, waitsForPeers } from './starting.ts';
import type { Alarm, HealthWord, MemberView } from './view.ts';

type HealthFacts = {
  readonly member: MemberSample;
  readonly readings: Readings;
  /** The member's own alarms. */
  readonly alarms: readonly Alarm[];
  readonly secondsSinceRestart: number;
  readonly state: MemberState;
  /** Whether checks with these tags could still be reporting an outage that has ended. */
  readonly isPast: (tags: readonly CheckTag[]) => boolean;
  /** Whether any endpoint's API responds. If none does, that is one cluster finding rather than one per member. */
  readonly apiAnswers: boolean;
};

/** One value of the HEALTH column. */
type HealthRule = {
  readonly word: HealthWord;
  readonly level: Level;
  readonly holds: (facts: HealthFacts) => boolean;
  /** Describes the problem and its fix. Defaults to `describeMissingAccess`. */
  readonly text?: (member: MemberSample, facts: HealthFacts) => string | undefined;
};

/** The first matching rule wins. */
const healthRules: readonly HealthRule[] = [
  {
    word: 'UNSTARTED',
    level: 'warning',
    holds: isInState('never-started'),
    text: () => 'was added but never started; start etcd with this peer URL, or remove the member',
  },
  {
    word: 'DEFRAG',
    level: 'warning',
    holds: (facts) => hasIssue(facts, 'defragmenting'),
    text: () => 'is being defragmented; its clients are blocked until it finishes',
  },
  { word: 'UNKNOWN', level: 'unknown', holds: isInState('unknown'), text: describeUnavailable },
  { word: 'STARTING', level: 'critical', holds: isInState('starting'), text: describeUnavailable },
  { word: 'HUNG', level: 'critical', holds: isInState('hung'), text: describeUnavailable },
  { word: 'DOWN', level: 'critical', holds: isInState('down', 'stopping'), text: describeUnavailable },
  {
    word: 'CORRUPT',
    level: 'critical',
    holds: (facts) => hasIssue(facts, 'corrupt'),
    text: () =>
      'alarm CORRUPT: members disagree on data; compare all of them before you replace one (etcdoc diagnose hashkv)',
  },
  {
    word: 'DIVERGED',
    level: 'critical',
    holds: (facts) => hasIssue(facts, 'diverged'),
    text: () => 'its revision differs from the other members at the same raft index (etcdoc diagnose hashkv)',
  },
  {
    word: 'NOSPACE',
    level: 'critical',
    holds: (member) => isOn(member, 'NOSPACE'),
    text: () => 'alarm NOSPACE: no writes until space is freed and the alarm disarmed',
  },
  {
    word: 'NOLEADER',
    level: 'critical',
    holds: (facts) => hasIssue(facts, 'no-leader'),
    text: () => 'sees no leader, so it serves no writes and no linearizable reads',
  },
  {
    word: 'STALLED',
    level: 'critical',
    holds: (facts) => hasIssue(facts, 'stalled'),
    text: () => 'its replication is stalled, so it does not count toward quorum',
  },
  { word: 'SLOW', level: 'warning', holds: isAnyBreached('walFsyncP99', 'backendCommitP99', 'peerRttP99') },
  { word: 'LAG', level: 'warning', holds: isAnyBreached('raftIndexLag', 'applyBacklog') },
  {
    word: 'WARN',
    level: 'warning',
    holds: (facts) => facts.apiAnswers && hasIssue(facts, 'api-unreachable'),
  },
  { word: 'WARN', level: 'warning', holds: (facts) => listLevels(facts).some(isBeyondBound) },
  { word: 'UNKNOWN', level: 'unknown', holds: ({ member }) => refusesStatus(member) },
  { word: 'NOMETRICS', level: 'unknown', holds: ({ member }) => accessOf(member) === 'api-only' },
  {
    word: 'RESTARTED',
    level: 'ok',
    holds: ({ secondsSinceRestart }) => secondsSinceRestart <= timings.recentRestartSeconds,
  },
];

/** The level is that of the matching rule, raised to critical if any reading is critical. */
export function healthOf(facts: HealthFacts): Pick<MemberView, 'health' | 'level' | 'trouble'> {
  const { member } = facts;
  const rule = healthRules.find(({ holds }) => holds(facts));
  const problem = rule?.text?.(member, facts) ?? describeMissingAccess(member);
  if (!rule) return { health: 'ok', level: 'ok', trouble: problem };
  const isCritical = listLevels(facts).includes('critical');
  return { health: rule.word, level: isCritical ? 'critical' : rule.level, trouble: problem };
}

function isInState(...kinds: readonly MemberState['kind'][]) {
  return (facts: HealthFacts) => kinds.includes(currentState(facts).kind);
}

function describeUnavailable(member: MemberSample, facts: HealthFacts): string | undefined {
  const state = currentState(facts);
  const error = formatError(member.statusError);
  if (state.kind === 'starting') return describeStart(member, state.phase);
  if (state.kind === 'stopping')
    return 'is shutting down: its client port is closed, but its process has not exited yet';
  if (state.kind === 'hung') return `not responding: ${whyHung(member)}`;
  if (state.kind !== 'unknown') return `unreachable: ${error}`;
  if (state.reason === 'local-error') return `not queried: ${error}`;
  return state.reason === 'no-address' ? `no known address is reachable from here: ${error}` : undefined;
}

function describeStart(member: MemberSample, phase: StartPhase): string {
  if (phase === 'joining') return 'was just added and does not serve clients yet';
  if (phase === 'catching-up') return 'is connected to its peers, but does not serve clients yet';
  if (phase === 'loading') return 'is starting and does not serve clients yet';
  const evidence =
    !waitsForPeers(member.peerPort) && neverSawLeader(member)
      ? 'it serves metrics and has seen no leader yet'
      : 'its peer port responds, but its client port does not yet';
  return `is waiting for its peers: ${evidence}`;
}

function isAnyBreached(...metrics: readonly MetricId[]) {
  return (facts: HealthFacts) => metrics.some((metric) => isBeyondBound(getLevel(facts, metric)));
}

const listLevels = (facts: HealthFacts): readonly Level[] =>
  (Object.keys(facts.readings) as AnyMetricId[]).map((metric) => getLevel(facts, metric));

function getLevel(facts: HealthFacts, metric: AnyMetricId): Level {
  const { level } = readingOf(facts, metric);
  const tags = isBeyondBound(level) && isInRegistry(metric) ? registry[metric].check?.tags : undefined;
  return tags !== undefined && facts.isPast(tags) ? 'ok' : level;
}

/** Lists possible reasons for a timeout. The error comes last, because a narrow screen truncates the text. */
export function whyHung(member: MemberSample): string {
  const meaning = member.metrics
    ? 'it still serves metrics, so it is overloaded or waiting for its disk'
    : 'its host is off or cut off, or etcd is frozen, starved of CPU or waiting for its disk';
  return `${meaning} (${formatError(member.statusError)})`;
}

/** Describes whether the API or the metrics are unavailable, and how to fix that. */
function describeMissingAccess(member: MemberSample): string | undefined {
  const access = accessOf(member);
  if (refusesStatus(member) && member.statusError) {
    const { why } = refusalOf(member.statusError);
    return tellsNothing(member) ? why : `only metrics are available: ${why}`;
  }
  if (access === 'metrics-only' && member.statusError === undefined) return 'only its metrics are queried';
  if (access === 'metrics-only') return `metrics are reachable, but gRPC fails: ${formatError(member.statusError)}`;
  if (access !== 'api-only') return undefined;
  if (metricsNotAsked(member)) return 'its metrics were not queried';
  return `no metrics (${formatError(member.metricsError)}), so disk latency, RTT and rates are unknown; set --listen-metrics-urls (etcd-expose-metrics: true on RKE2 and K3s), or run etcdoc serve on its host`;
}

const formatError = (error: SampleError | undefined): string => error?.text ?? unknownReasons['not-asked'].text;
