import { anySeesLeader } from '../../model/sample/access.ts';
import { judge } from '../../model/summary/verdict.ts';
import type { Finding } from '../../model/view/finding.ts';
import { isQuorumHidden } from '../../model/view/quorum.ts';
import type { ClusterView } from '../../model/view/view.ts';
import { underAllNames } from '../cause-names.ts';
import { type Family, gaugeFamily, moment, one, states } from './exposition-family.ts';
import { memberFamilies, upFamily } from './exposition-members.ts';
import { writesFamilies } from './exposition-writes.ts';

/** A view as metrics. `silent` is for a view that is too old: it gives only that its members do not answer. */
export function viewFamilies(view: ClusterView, { silent = false } = {}): readonly Family[] {
  const up = upFamily(view, silent);
  return silent
    ? [up]
    : [up, ...clusterFamilies(view), ...writesFamilies(view.writes), ...memberFamilies(view), ...judgedFamilies(view)];
}

/** What is true of the cluster as a whole. */
function clusterFamilies(view: ClusterView): readonly Family[] {
  const { quorum, leader, freshness } = view;
  // The number of members is known from the member list alone, their health only from answers.
  const listed = view.clusterId !== undefined && view.members.length > 0;
  const asked = listed && view.members.some(({ access }) => access !== 'down') && !isQuorumHidden(view);
  return [
    gaugeFamily('etcdoc_cluster_info', 'Id and versions of the cluster; always 1.', [
      [
        {
          cluster_id: view.clusterId ?? '',
          cluster_version: view.clusterVersion ?? '',
          storage_version: view.storageVersion ?? '',
        },
        view.clusterId === undefined ? undefined : 1,
      ],
    ]),
    one('etcdoc_cluster_members', 'Members of the cluster.', listed ? view.members.length : undefined),
    one('etcdoc_quorum_voters', 'Voting members.', listed ? quorum.voters : undefined),
    one(
      'etcdoc_quorum_healthy_voters',
      'Voters that respond and see a leader.',
      asked && quorum.unknown === undefined ? quorum.healthy : undefined,
    ),
    one('etcdoc_quorum_needed_voters', 'Voters needed for quorum.', listed ? quorum.needed : undefined),
    one(
      'etcdoc_quorum_can_lose_voters',
      'Voter failures that the cluster can still tolerate.',
      asked && quorum.unknown === undefined ? quorum.canLose : undefined,
    ),
    gaugeFamily(
      'etcdoc_quorum_state',
      'Whether the cluster has quorum.',
      states('state', ['ok', 'lost', 'unknown'], quorum.state),
    ),
    one('etcdoc_has_leader', 'Whether any reachable member sees a leader.', anySeesLeader(view.members)),
    moment('etcdoc_leader_since_timestamp_seconds', 'When etcdoc first saw the current leader.', leader.since),
    one(
      'etcdoc_leader_changes_last_hour',
      'Leader changes that etcdoc saw in the last hour.',
      view.historySeconds > 0 ? leader.changes : undefined,
    ),
    one('etcdoc_raft_term', 'Raft term.', view.term),
    one('etcdoc_revision', 'Revision of the store.', view.revision),
    one('etcdoc_revision_per_second', 'Revisions written per second.', view.revisionPerSecond),
    one('etcdoc_compact_revision', 'Revision up to which history was compacted.', view.compactRevision),
    gaugeFamily(
      'etcdoc_alarm',
      'Active alarms, by the member that raised them.',
      view.alarms.map(({ memberId, memberName, type }) => [{ member: memberName, member_id: memberId, type }, 1]),
    ),
    gaugeFamily(
      'etcdoc_endpoint_error',
      'Configured endpoints that belong to no member, by error kind.',
      view.endpoints.map(({ endpoint, error }) => [{ endpoint, kind: error.kind }, 1]),
    ),
    gaugeFamily(
      'etcdoc_freshness',
      'Whether the last sample covers all members (complete), some of them, or none for a while.',
      states('state', ['complete', 'partial', 'stale'], freshness.state),
    ),
    moment(
      'etcdoc_last_complete_timestamp_seconds',
      'When all members last responded to the same poll.',
      freshness.completeAt,
    ),
  ];
}

/** Labels of a member or of the cluster, which has no id. */
export const subjectLabels = ({ subject, subjectName }: Pick<Finding, 'subject' | 'subjectName'>) => ({
  member: subjectName,
  member_id: subject === 'cluster' ? '' : subject,
});

/** Verdict, findings and causes of this moment; alerts, which last over time, are among the daemon's own metrics. */
function judgedFamilies(view: ClusterView): readonly Family[] {
  return [
    gaugeFamily(
      'etcdoc_verdict',
      'The verdict of etcdoc check.',
      states('verdict', ['healthy', 'degraded', 'unhealthy', 'unknown'], judge(view).verdict),
    ),
    gaugeFamily(
      'etcdoc_finding_active',
      'Current findings, without the delay that alerts have.',
      view.findings.map((finding) => [
        { check: finding.check, severity: finding.severity, ...subjectLabels(finding) },
        1,
      ]),
    ),
    gaugeFamily(
      'etcdoc_cause_active',
      'Causes that etcdoc derived from the findings.',
      underAllNames(view.causes).map(({ cause, name }) => [
        {
          cause: name,
          confidence: cause.confidence,
          severity: cause.severity,
          ...subjectLabels(cause),
        },
        1,
      ]),
    ),
    gaugeFamily(
      'etcdoc_check_blind',
      'Checks that could not run. Their result is unknown.',
      (view.unmeasured ?? []).map((unmeasured) => [{ check: unmeasured.check, ...subjectLabels(unmeasured) }, 1]),
    ),
  ];
}
