import { sharedRemedies, toMemberSubject } from '../../../../model/checks/check.ts';
import { evaluateChecks } from '../../../../model/checks/evaluate-checks.ts';
import { peerRemedy } from '../../../../model/checks/network/peer-disconnected.ts';
import { createCommands } from '../../../../model/commands/commands.ts';
import { sortBySeverity } from '../../../../model/core/severity.ts';
import { isPresent, type Optional } from '../../../../model/core/step.ts';
import type { Moment } from '../../../../model/history/moment.ts';
import { metricRegistry } from '../../../../model/metrics/registry.ts';
import type { LevelsLookup } from '../../../../model/metrics/thresholds.ts';
import { hasResponded, isLearner, isUnstarted, lacksAddress, seesLeader } from '../../../../model/sample/access.ts';
import { listSeries } from '../../../../model/sample/metric-set.ts';
import type { Facts } from '../../../../model/view/facts.ts';
import type { Finding } from '../../../../model/view/finding.ts';
import { leaderChangeThreshold } from '../../../../model/view/leadership.ts';
import { hasIssue } from '../../../../model/view/members/member-state.ts';
import type { MemberView } from '../../../../model/view/view.ts';
import { listGroups } from '../../../../util/collections.ts';
import { joinLabels } from '../../../../util/format.ts';
import { type SavedCluster, type SavedMember, sinceStartMetrics } from './cluster.ts';
import { type SavedFinding, savedSource } from './evidence.ts';

/** These checks do not run on saved output, because they report on etcdoc's own connections. */
const disabledChecks = { 'endpoint-down': false, 'address-unknown': false } as const;

/** Runs the regular checks, and adds the member states that they report only after several samples. */
export function listSavedFindings(
  saved: SavedCluster,
  facts: Facts,
  moment: Moment,
  getLevels: LevelsLookup,
): SavedFinding[] {
  const commands = createCommands(undefined, undefined, facts);
  const findSaved = (id: string) => saved.members.find(({ sample }) => sample.id === id);
  const checked = evaluateChecks(facts, { moment, getLevels, commands }, { checks: disabledChecks })
    .findings.filter((finding) => !assumesPolling(finding, facts))
    // A learner rejects most requests by design.
    .filter(
      ({ check, subject }) =>
        check !== 'grpc-failed' || !facts.members.some(({ id, role }) => id === subject && role === 'learner'),
    )
    // Only a member list has real names.
    .filter(({ check }) => check !== 'same-name' || facts.clusterId !== undefined)
    .map((finding) => reword(finding, findSaved(finding.subject), facts));
  const states = facts.members
    .flatMap((member) => listStateFindings(member, findSaved(member.id), facts))
    .filter(({ check }) => !checked.some((other) => other.check === check && other.subjectType === 'cluster'));
  const others = [...checked, ...states]
    .filter((finding) => !isExplained(finding, saved))
    .map((finding) => addTlsHint(finding, saved));
  return [...saved.comparison.findings, ...others];
}

/** Sorts worst first. Within a severity, general findings come after those about this incident. */
export function rankSavedFindings(findings: readonly SavedFinding[]): SavedFinding[] {
  const shared = groupSharedFindings(findings).filter((group) => group.length > 1);
  const rank = (finding: SavedFinding) => {
    if (finding.severity === 'critical') return 0;
    return 2 * Number(isMinorFinding(finding)) + Number(shared.some((group) => group.includes(finding)));
  };
  const worstFirst = listGroups(findings, ({ check }) => check).flatMap((group) =>
    group.toSorted((a, b) => (b.value ?? 0) - (a.value ?? 0)),
  );
  return sortBySeverity(worstFirst.toSorted((a, b) => rank(a) - rank(b)));
}

/** These do no harm by themselves. */
export const isMinorFinding = ({ check }: SavedFinding): boolean =>
  check === 'fragmentation' || check === 'version-advisory';

/** Groups the findings that differ only in their member. */
export const groupSharedFindings = (findings: readonly SavedFinding[]): SavedFinding[][] =>
  listGroups(findings, ({ check, severity, text }) => `${check} ${severity} ${text}`);

/** Whether a contradiction is the real reason for the finding. */
function isExplained({ check, subject }: Finding, { comparison, members }: SavedCluster): boolean {
  if (comparison.isSplit) return ['split-view', 'revision-lag', 'version-skew', 'member-differs'].includes(check);
  if (check === 'revision-lag') return comparison.findings.some((other) => other.check === check);
  // A former leader's row is from before the election.
  return check === 'split-view' && members.some(({ sample, isOwnLeader }) => sample.id === subject && isOwnLeader);
}

/** The ids of the peers to which a member's page shows no connection. */
export const listLostPeers = ({ sample: { metrics } }: MemberView): readonly string[] =>
  (metrics ? listSeries(metrics.set, 'etcd_network_active_peers') : []).flatMap(({ labels, value }) =>
    value === 0 ? (labels.Remote ?? []) : [],
  );

/** These findings would describe a member that the files do not cover as unreachable. */
const assumesPolling = ({ check, severity }: Finding, { members }: Facts): boolean =>
  (check === 'peer-disconnected' && severity === 'info') ||
  (check === 'no-leader' && members.some(({ sample }) => lacksAddress(sample)));

function reword(finding: Finding, member: SavedMember | undefined, { members, quorum }: Facts): Finding {
  const started = members.filter(({ sample }) => !isLearner(sample) && !isUnstarted(sample));
  if (finding.check === 'member-unstarted' && member && !isLearner(member.sample) && started.length < quorum.needed)
    return { ...finding, severity: 'critical', text: `${finding.text}, so quorum is lost until it starts` };
  // The health check also fails on a reachable member that has no quorum.
  if (finding.check === 'member-down' && member?.failure?.command === 'health')
    return { ...finding, text: `endpoint health failed: ${member.failure.error}` };
  const isTotal = sinceStartMetrics.some((id) => metricRegistry[id].check?.id === finding.check);
  return isTotal ? { ...finding, text: `${finding.text} since its start` } : finding;
}

/** Without its log, etcdctl's timeout looks the same for a failed handshake as for a member that is down. */
function addTlsHint(finding: Finding, { members, clientErrors }: SavedCluster): Finding {
  const hasDialError = clientErrors.some((error) => error.includes('dial '));
  const isUnexplained = !hasDialError && !members.some(({ sample }) => hasResponded(sample));
  const hasTimeout = members.some(({ failure }) => failure?.error.includes('deadline exceeded'));
  if (finding.check !== 'member-down' || !isUnexplained || !hasTimeout) return finding;
  const hint = "No endpoint responded, so rule out etcdctl's TLS options first (https://, --cacert, --cert, --key).";
  return { ...finding, remedy: `${hint} ${sharedRemedies['member-down']}` };
}

function listStateFindings(member: MemberView, saved: SavedMember | undefined, { members, leader }: Facts): Finding[] {
  const { sample, readings } = member;
  const lost = members.filter((peer) => lacksAddress(peer.sample) && listLostPeers(member).includes(peer.id));
  const elections = readings.leaderChanges.value ?? 0;
  // The page and the status can be from different times.
  const isLeaderless = hasIssue(member, 'no-leader') || seesLeader({ ...sample, status: undefined }) === false;
  const findings: Optional<Pick<Finding, 'check' | 'severity' | 'text' | 'remedy'>>[] = [
    isLeaderless && {
      check: 'no-leader',
      severity: member.role === 'learner' ? 'warning' : 'critical',
      text: 'sees no leader',
      remedy: "Check that most voters are running, then this member's peer network and peer certificate.",
    },
    !isLeaderless &&
      hasIssue(member, 'old-term') &&
      readings.raftIndexLag.value !== undefined && {
        check: 'split-view',
        severity: 'warning',
        text: `is at term ${sample.status?.term} and does not follow the leader ${leader.name}`,
        remedy: peerRemedy,
      },
    hasResponded(sample) &&
      saved?.failure?.command === 'status' && {
        check: 'member-down',
        severity: 'warning',
        text: `responds in other output, but endpoint status failed: ${saved.failure.error}`,
        remedy: sharedRemedies['member-down'],
      },
    lost.length > 0 && {
      check: 'peer-disconnected',
      severity: 'warning',
      text: `no connection to ${joinLabels(lost)}`,
      remedy: peerRemedy,
    },
    // The threshold is for 15 minutes, and the uptime is unknown.
    elections > leaderChangeThreshold.count && {
      check: 'leader-changes',
      severity: 'info',
      text: `${elections} leader changes since its start`,
      remedy: sharedRemedies['leader-changes'],
    },
  ];
  return findings.filter(isPresent).map((finding) => ({ ...finding, ...toMemberSubject(member), source: savedSource }));
}
