import { formatDuration } from '../../../util/format.ts';
import { unknownReasons } from '../../core/reading.ts';
import { timings } from '../../core/timings.ts';
import { findLastRestart, getSecondsSinceRestart } from '../../history/episodes/episodes.ts';
import { findLastScrape, isJoining } from '../../history/member-history.ts';
import type { Moment } from '../../history/moment.ts';
import {
  findStalledScrapeUrl,
  getMetricsRoute,
  hasLocalError,
  isLearner,
  isScrapeSkipped,
  summarizeMetricsError,
} from '../../sample/access.ts';
import type { Facts } from '../../view/facts.ts';
import { describeHang } from '../../view/members/health.ts';
import { getCurrentState, hasIssue, isStarting, isUnavailable } from '../../view/members/member-state.ts';
import type { MemberView } from '../../view/view.ts';
import {
  type Check,
  type CheckFinding,
  isSubjectDown,
  listMissingReadings,
  listUnmeasured,
  sharedRemedies,
} from '../check.ts';

export const memberDownCheck: Check = {
  id: 'member-down',
  title: 'member down',
  alertText: 'the member is down or unreachable',
  runbook: 'member-down',
  reportsDowntime: true,
  diagnostic: 'health',
  states: ['unreachable', 'no-leader', 'no-commits', 'too-few-voters', 'no-tolerance'],
  inputs: 'Status and /metrics of each member',
  evaluateMember: (member, { moment }, facts) => {
    const { sample } = member;
    const state = getCurrentState(member);
    const error = sample.statusError?.text;
    if (hasLocalError(sample))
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
      text: `${sample.metrics ? 'metrics are reachable, but the API is not' : 'it runs, but its API is unreachable'}: ${error ?? 'no response'}`,
      remedy: 'Check its client port, certificate and --listen-client-urls. Its clients fail the same way.',
      source: 'Status of the member',
    };
  },
  formatCleared: (_, after) => `reachable again ${after}`,
};

function describeUnavailable(member: MemberView, { clusterId }: Facts): Omit<CheckFinding, 'severity'> {
  const { sample, problem = 'no response' } = member;
  const { kind } = getCurrentState(member);
  const source = 'etcd mixin etcdMembersDown';
  if (isStarting(member, 'waiting-for-peers'))
    return {
      text: problem,
      remedy: 'Check its peer network and the peer certificates. Do not stop another voter.',
      source: 'etcd serves no clients until it has joined its cluster',
    };
  if (kind === 'starting' || kind === 'stopping')
    return {
      text: problem,
      remedy: 'Wait until it serves clients again. Do not stop another voter until then.',
      source,
    };
  if (kind === 'hung')
    return {
      text: describeHang(sample),
      shorter: ['not responding'],
      remedy: 'Check the process state, its disk and the network. Do not stop another voter.',
      source,
    };
  // Without a member list, only the metrics page was requested.
  const error = (clusterId === undefined && sample.metricsError) || sample.statusError;
  const reason = error?.text ?? 'no response';
  return { text: `unreachable: ${reason}`, shorter: [reason], remedy: sharedRemedies['member-down'], source };
}

export const memberRestartedCheck: Check = {
  id: 'member-restarted',
  title: 'member restarted',
  alertText: 'the member has restarted',
  alertRemedy: 'If the restart was not planned, run etcdoc diagnose logs on its host.',
  runbook: 'member-down',
  diagnostic: 'logs',
  inputs: 'process_start_time_seconds and counters; version',
  omitsEvents: true,
  evaluateMember: (member, { moment }) => {
    const restart = findLastRestart(moment, member.id);
    const seconds = getSecondsSinceRestart(moment, member.id);
    if (!restart || seconds > timings.recentRestartSeconds) return undefined;
    const upgrade = restart.versions ? ` (${restart.versions.join(' -> ')})` : '';
    return {
      severity: 'info',
      value: seconds,
      unit: 'seconds',
      text: `restarted ${formatDuration(seconds)} ago${upgrade}`,
      remedy: 'If the restart was not planned, run etcdoc diagnose logs on its host.',
      source: 'process_start_time_seconds',
    };
  },
  unmeasured: (facts) => listMissingReadings(facts, 'uptimeSeconds'),
};

export const metricsUnavailableCheck: Check = {
  id: 'metrics-unavailable',
  title: 'metrics unavailable',
  alertText: "the member's metrics cannot be read, so its disk is not monitored",
  alertRemedy: 'Run etcdoc on that host, or pass a reachable address with --metrics-urls.',
  runbook: 'etcdoc-cannot-see-the-cluster',
  alertGroup: 'availability',
  inputs: '/metrics of each member',
  forSeconds: 10,
  evaluateMember: (member, { moment, localId }) => {
    if (member.access !== 'api-only' || isScrapeSkipped(member.sample)) return undefined;
    // Losing the metrics is a problem, unless the member restarted without them, which is a config change.
    const hadMetrics = moment.memberChanges(member.id, 'access').at(-2)?.value === 'full';
    // A lost port-forward is a fault of the API server or the kubelet, and says nothing about the member.
    const isLost = hadMetrics && !wasTunneled(moment, member.id);
    const severity = isLost || member.id === localId ? 'warning' : 'info';
    if (findStalledScrapeUrl(member.sample) !== undefined) return { severity, ...describeStalledScrape(member) };
    const { metricsError } = member.sample;
    return {
      severity,
      text: isLost
        ? `metrics became unreachable: ${metricsError?.text}`
        : `no metrics: ${summarizeMetricsError(member.sample)}`,
      remedy:
        'Expose the metrics with --listen-metrics-urls (etcd-expose-metrics: true on RKE2 and K3s), pass --metrics-urls or --kubeconfig, or run etcdoc serve on its host.',
      source: 'disk latency, RTT and rates are only available as metrics',
    };
  },
  unmeasured: (facts) =>
    listUnmeasured(facts, ({ sample }) => (isScrapeSkipped(sample) ? unknownReasons['not-asked'].text : undefined)),
  isInconclusive: isSubjectDown,
  formatCleared: (_, after) => `metrics are reachable again ${after}`,
};

const describeStalledScrape = ({ sample }: MemberView): Omit<CheckFinding, 'severity'> => ({
  text: `its metrics page times out (${findStalledScrapeUrl(sample)})`,
  shorter: ['its metrics page times out'],
  remedy: 'Check the CPU, memory and disk of its host, and the load on the host that runs etcdoc.',
  source: 'a healthy member serves its metrics in milliseconds',
});

/** Whether the member's last metrics came through a port-forward. */
function wasTunneled(moment: Moment, id: string): boolean {
  const page = findLastScrape(moment, id)?.member(id)?.metrics;
  // That sample can have left the history.
  return page === undefined ? moment.member(id)?.tunnelError !== undefined : getMetricsRoute(page) === 'port-forward';
}
