import { formatDuration } from '../basics/format.ts';
import { unknownReasons } from '../basics/reading.ts';
import { timings } from '../basics/timings.ts';
import { isJoining, lastRestart, secondsSinceRestart } from '../history/member-history.ts';
import { isLearner, metricsNotAsked, notAsked } from '../sample/access.ts';
import type { Facts } from '../view/derive-view.ts';
import type { Finding } from '../view/finding.ts';
import { whyHung } from '../view/health.ts';
import { currentState, hasIssue, isStarting, isUnavailable } from '../view/member-state.ts';
import type { MemberView } from '../view/view.ts';
import { type Check, remedies, unmeasuredMembers, unmeasuredReadings } from './check.ts';

export const memberDownCheck: Check = {
  id: 'member-down',
  title: 'member down',
  isAbsence: true,
  diagnostic: 'health',
  states: ['no-leader', 'no-tolerance'],
  reads: 'Status and /metrics of each member',
  ofMember: (member, { moment }, facts) => {
    const { sample } = member;
    const state = currentState(member);
    const error = sample.statusError?.text;
    if (notAsked(sample))
      return {
        severity: 'warning',
        text: `not queried: ${error ?? 'local error'}`,
        remedy:
          "Raise etcdoc's open file limit, or find what exhausts file descriptors on this host. This is not an etcd problem.",
        source: 'an error on the host that runs etcdoc',
      };
    // access-denied, address-unknown and member-unstarted report these.
    if (state.kind === 'unknown' || state.kind === 'never-started') return undefined;
    if (isUnavailable(member)) {
      const learnerSeverity = isJoining(moment, member.id) ? 'info' : 'warning';
      return { severity: isLearner(sample) ? learnerSeverity : 'critical', ...describeUnavailable(member, facts) };
    }
    // Without a member list, no API is reachable. endpoint-down reports that once for the cluster.
    if (facts.clusterId === undefined || !hasIssue(member, 'api-unreachable')) return undefined;
    return {
      severity: 'warning',
      text: `metrics are reachable, but the API is not: ${error ?? 'no response'}`,
      remedy: 'Check its client port, certificate and --listen-client-urls. Its clients fail the same way.',
      source: 'Status of the member',
    };
  },
  cleared: (_, after) => `reachable again ${after}`,
};

function describeUnavailable(
  member: MemberView,
  { clusterId }: Facts,
): Pick<Finding, 'text' | 'shorter' | 'remedy' | 'source'> {
  const { sample, trouble = 'no response' } = member;
  const { kind } = currentState(member);
  const source = 'etcd mixin etcdMembersDown';
  if (isStarting(member, 'waiting-for-peers'))
    return {
      text: trouble,
      remedy: 'Check its peer network and the peer certificates. Do not stop another voter.',
      source: 'etcd serves no clients until it has joined its cluster',
    };
  if (kind === 'starting' || kind === 'stopping')
    return {
      text: trouble,
      remedy: 'Wait until it serves clients again. Do not stop another voter until then.',
      source,
    };
  if (kind === 'hung')
    return {
      text: `hung: ${whyHung(sample)}`,
      remedy: 'Check the process state, its disk and the network. Do not stop another voter.',
      source,
    };
  // Without a member list, only the metrics page was requested.
  const error = (clusterId === undefined && sample.metricsError) || sample.statusError;
  const reason = error?.text ?? 'no response';
  return { text: `unreachable: ${reason}`, shorter: [reason], remedy: remedies['member-down'], source };
}

export const memberRestartedCheck: Check = {
  id: 'member-restarted',
  title: 'member restarted',
  diagnostic: 'logs',
  reads: 'process_start_time_seconds and counters; version',
  silent: true,
  ofMember: (member, { moment }) => {
    const restart = lastRestart(moment, member.id);
    const seconds = secondsSinceRestart(moment, member.id);
    if (!restart || seconds > timings.recentRestartSeconds) return undefined;
    const upgrade = restart.versions ? ` (${restart.versions.join(' -> ')})` : '';
    return {
      severity: 'info',
      value: seconds,
      unit: 'seconds',
      text: `restarted ${formatDuration(seconds)} ago${upgrade}`,
      remedy: 'If the restart was unplanned, check its log for an OOM kill, a panic or a failed probe.',
      source: 'process_start_time_seconds',
    };
  },
  unmeasured: (facts) => unmeasuredReadings(facts, 'uptimeSeconds'),
};

export const metricsUnavailableCheck: Check = {
  id: 'metrics-unavailable',
  title: 'metrics unavailable',
  reads: '/metrics of each member',
  forSeconds: 10,
  ofMember: (member, { moment, localId }) => {
    if (member.access !== 'api-only' || metricsNotAsked(member.sample)) return undefined;
    // Losing the metrics is a problem, unless the member restarted without them, which is a config change.
    const hadMetrics = moment.memberChanges(member.id, 'access').at(-2)?.value === 'full';
    return {
      severity: hadMetrics || member.id === localId ? 'warning' : 'info',
      text: `${hadMetrics ? 'metrics became unreachable' : 'no metrics'}: ${member.sample.metricsError?.text ?? 'not queried yet'}`,
      remedy:
        'Expose the metrics with --listen-metrics-urls (etcd-expose-metrics: true on RKE2 and K3s), pass --metrics-urls, or run etcdoc serve on its host.',
      source: 'disk latency, RTT and rates are only available as metrics',
    };
  },
  unmeasured: (facts) =>
    unmeasuredMembers(facts, ({ sample }) => (metricsNotAsked(sample) ? unknownReasons['not-asked'].text : undefined)),
  unknown: (_, member) => member?.access === 'down',
  cleared: (_, after) => `metrics are reachable again ${after}`,
};
