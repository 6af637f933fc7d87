import { formatDuration, joinNames, plural } from '../../../util/format.ts';
import { sum } from '../../../util/math.ts';
import { timings } from '../../core/timings.ts';
import { getClockOffsetMs } from '../../history/episodes/process-start.ts';
import type { Moment } from '../../history/moment.ts';
import { findLastWritesChange, getWritesState } from '../../history/write-availability.ts';
import type { ClusterSample } from '../../sample/sample.ts';
import type { Facts } from '../../view/facts.ts';
import { describeShortfall, isOverdue } from '../../view/nodes/node-return.ts';
import { isVoter } from '../../view/quorum.ts';
import { getMaxRevision } from '../../view/revision.ts';
import type { MemberView } from '../../view/view.ts';
import { type Check, type CheckFinding, markUnmeasured, markUnmeasuredIfNoApi, toMemberSubject } from '../check.ts';

const staleSeconds = timings.leaseOverdueSeconds;
/** Longer than the renewal interval of a leader lease (2 s), and of the other leases (10 s). */
const quietSeconds = { leader: 4, others: 15 };
/** A leader lease with a longer duration is also renewed less often. */
const defaultLeaderLeaseSeconds = 15;
/** Leases are read only every 15 seconds. */
const unchangedSeconds = 45;

/** A live control plane renews leases all the time, so a Kubernetes store without renewals is not idle. */
export const leasesStaleCheck: Check = {
  id: 'leases-stale',
  title: 'Kubernetes leases not renewed',
  alertText: 'Kubernetes leases are not being renewed',
  alertRemedy: 'Check that the API server is running, then its log and its client certificate for etcd.',
  runbook: 'clients-failing',
  diagnostic: 'clients',
  inputs: "the leases of the API servers, scheduler, controller manager and the members' nodes; the revision",
  // Only the finding about the whole control plane has a value.
  clientImpact: ({ value }) => (value === undefined ? undefined : 'failure'),
  evaluate: (facts, { moment }) => {
    const seconds = measureLeaseAge(moment.sample);
    if (seconds === undefined) return [];
    if (seconds < staleSeconds) return facts.members.flatMap((member) => reportShortfall(member, moment));
    if (!hasBeenWritable(facts, moment)) return [];
    // The age depends on the holders' clocks, so it needs a confirmation that does not.
    if (!hasNoWrites(facts, moment) && !areLeasesUnchanged(moment)) return [];
    return {
      severity: 'critical',
      value: seconds,
      unit: 'seconds',
      text: `no Kubernetes lease has been renewed for ${formatDuration(seconds)}`,
      remedy: 'Check that the API server is running, then its log and its client certificate for etcd.',
      source: 'a running control plane renews its leases at least every 10 seconds',
    };
  },
  unmeasured: (facts) => {
    const problem = facts.controlPlane?.problem;
    return problem === undefined ? markUnmeasuredIfNoApi(facts) : markUnmeasured(problem);
  },
  notApplicable: (_, { controlPlane }) => (controlPlane ? undefined : 'no Kubernetes lease was found'),
  isInconclusive: ({ controlPlane }) => controlPlane === undefined || controlPlane.problem !== undefined,
};

/** Reports a node that has not come back with its etcd. A program that fails later is not etcd's concern. */
function reportShortfall(member: MemberView, moment: Moment): CheckFinding | [] {
  const { shortfall, label } = member;
  if (!shortfall?.isSinceRestart || !isOverdue(shortfall) || getWritesState(moment) !== 'ok') return [];
  const { programs, seconds } = shortfall;
  return {
    ...toMemberSubject(member),
    severity: 'warning',
    text: `${describeShortfall(shortfall)}, ${formatDuration(Math.round(seconds))} after etcd`,
    shorter: [describeShortfall(shortfall)],
    evidence: [`the ${plural(programs, 'lease has', 'leases have')} not been renewed since etcd restarted`],
    remedy: `Read the log of the ${joinNames(programs)} on ${label}, and undo the last change to that node.`,
    source: 'the kubelet and the API server renew their leases every 10 seconds',
  };
}

const listRenewals = ({ controlPlane, members }: ClusterSample): readonly number[] => [
  ...(controlPlane?.leases ?? []).map(({ renewedAt }) => renewedAt),
  ...members.flatMap(({ node }) => node?.kubeletAt ?? []),
];

/** The seconds since the latest renewal, on the clock that is furthest behind. Undefined if a lease is unreadable. */
function measureLeaseAge(sample: ClusterSample): number | undefined {
  const { controlPlane, members } = sample;
  if (controlPlane === undefined || controlPlane.problem !== undefined) return undefined;
  const renewals = listRenewals(sample);
  if (renewals.length === 0) return undefined;
  const offsetMs = Math.min(0, ...members.map(({ metrics }) => (metrics ? getClockOffsetMs(metrics) : 0)));
  return (sample.at + offsetMs - Math.max(...renewals)) / 1000;
}

/** Whether etcd has been able to accept writes for `staleSeconds`. Before the history, only the uptimes show that. */
function hasBeenWritable({ at, members, quorum }: Facts, moment: Moment): boolean {
  const last = findLastWritesChange(moment);
  if (getWritesState(moment) !== 'ok' || (last && moment.secondsSince(last) < staleSeconds)) return false;
  const isFailing = members.some(
    ({ readings }) => readings.proposalsFailedPerSecond.value || readings.walFsyncP99.level === 'critical',
  );
  const settled = members.filter((member) => {
    const { startedAt = at, observedUptimeSeconds = 0 } = member;
    return isVoter(member) && Math.max((at - startedAt) / 1000, observedUptimeSeconds) >= staleSeconds;
  });
  return !isFailing && settled.length >= quorum.needed;
}

/** Whether nothing was written for longer than a renewal interval. Expiring events still raise the revision. */
function hasNoWrites({ totals, revision, historySeconds }: Facts, moment: Moment): boolean {
  const { controlPlane, members } = moment.sample;
  const hasLeaderLease = controlPlane?.leases.some(({ seconds }) => seconds <= defaultLeaderLeaseSeconds);
  // A member shares the clock of its kubelet, so the age of that lease is already reliable.
  const hasKnownClock = members.some(({ node, metrics }) => node?.kubeletAt !== undefined && metrics?.clock);
  const seconds = hasLeaderLease || hasKnownClock ? quietSeconds.leader : quietSeconds.others;
  if (totals.putsPerSecond === 0 && historySeconds >= seconds) return true;
  const before = lookBack(moment, quietSeconds.others);
  return moment.secondsSince(before) >= seconds && revision !== undefined && getMaxRevision(before.sample) === revision;
}

/** For an etcd that has other writers. The members' node leases alone could also mean that their kubelets are down. */
function areLeasesUnchanged(moment: Moment): boolean {
  const [now, before] = [moment.sample, lookBack(moment, unchangedSeconds + 15).sample];
  if (!now.controlPlane?.leases.length || before.controlPlane === undefined) return false;
  const seconds = (now.controlPlane.readAt - before.controlPlane.readAt) / 1000;
  return seconds >= unchangedSeconds && sum(listRenewals(now)) === sum(listRenewals(before));
}

/** The latest moment that is more than `seconds` old, or else the oldest one. */
function lookBack(moment: Moment, seconds: number): Moment {
  const first = moment.since(seconds);
  return first.previous ?? first;
}
