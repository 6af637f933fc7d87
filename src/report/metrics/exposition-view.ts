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
    one('etcdoc_quorum_voters', 'Members with a vote.', listed ? quorum.voters : undefined),
    one(
      'etcdoc_quorum_healthy_voters',
      'Voters that answer and see a leader.',
      asked && quorum.unknown === undefined ? quorum.healthy : undefined,
    ),
    one('etcdoc_quorum_needed_voters', 'Voters that a quorum needs.', listed ? quorum.needed : undefined),
    one(
      'etcdoc_quorum_can_lose_voters',
      'Voters that may still fail before the quorum is lost.',
      asked && quorum.unknown === undefined ? quorum.canLose : undefined,
    ),
    gaugeFamily(
      'etcdoc_quorum_state',
      'Whether the cluster can decide anything.',
      states('state', ['ok', 'lost', 'unknown'], quorum.state),
    ),
    one('etcdoc_has_leader', 'Whether any member that answers sees a leader.', anySeesLeader(view.members)),
    moment('etcdoc_leader_since_timestamp_seconds', 'When this leader was first seen to lead.', leader.since),
    one(
      'etcdoc_leader_changes_last_hour',
      'Leader changes that etcdoc saw in its last hour of history.',
      view.historySeconds > 0 ? leader.changes : undefined,
    ),
    one('etcdoc_raft_term', 'Raft term.', view.term),
    one('etcdoc_revision', 'Revision of the store.', view.revision),
    one('etcdoc_revision_per_second', 'By how much the revision grows: writes.', view.revisionPerSecond),
    one('etcdoc_compact_revision', 'Revision up to which history was compacted.', view.compactRevision),
    gaugeFamily(
      'etcdoc_alarm',
      'Alarms in force, by the member that raised them.',
      view.alarms.map(({ memberId, memberName, type }) => [{ member: memberName, member_id: memberId, type }, 1]),
    ),
    gaugeFamily(
      'etcdoc_endpoint_error',
      'Configured endpoints that belong to no member, by why they failed.',
      view.endpoints.map(({ endpoint, error }) => [{ endpoint, kind: error.kind }, 1]),
    ),
    gaugeFamily(
      'etcdoc_freshness',
      'Whether all members (complete), some of them, or for a while none stand behind the last sample.',
      states('state', ['complete', 'partial', 'stale'], freshness.state),
    ),
    moment(
      'etcdoc_last_complete_timestamp_seconds',
      'When all members last answered the same poll.',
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
      'The cluster in one word, as etcdoc check says it.',
      states('verdict', ['healthy', 'degraded', 'unhealthy', 'unknown'], judge(view).verdict),
    ),
    gaugeFamily(
      'etcdoc_finding_active',
      'What checks find at this moment, without waiting whether it lasts.',
      view.findings.map((finding) => [
        { check: finding.check, severity: finding.severity, ...subjectLabels(finding) },
        1,
      ]),
    ),
    gaugeFamily(
      'etcdoc_cause_active',
      'What the doctor concludes from the findings.',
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
      'Checks that could not look: what they would say is unknown.',
      (view.unmeasured ?? []).map((unmeasured) => [{ check: unmeasured.check, ...subjectLabels(unmeasured) }, 1]),
    ),
  ];
}
