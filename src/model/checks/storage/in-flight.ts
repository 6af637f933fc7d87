import { sumSeries } from '../../sample/series-index.ts';
import { findSnapshotPhase } from '../../view/members/derive-member-state.ts';
import { hasIssue } from '../../view/members/member-state.ts';
import type { MemberView } from '../../view/view.ts';
import { type Check, listMissingMetrics, sharedRemedies } from '../check.ts';

export const defragInFlightCheck: Check = {
  id: 'defrag-in-flight',
  title: 'defragmentation in progress',
  alertText: 'a defragmentation is blocking the member',
  runbook: 'fragmentation-and-compaction',
  inputs: 'defragInFlight',
  metric: 'defragInFlight',
  evaluateMember: (member) => {
    if (!hasIssue(member, 'defragmenting')) return undefined;
    return {
      severity: 'warning',
      text: 'is being defragmented; its clients are blocked until it finishes',
      past: { text: 'was defragmented, which blocked its clients' },
      remedy: sharedRemedies['defrag-in-flight'],
      source: 'etcd_disk_defrag_inflight',
    };
  },
  formatCleared: (_, after) => `defragmentation finished ${after}`,
};

export const snapshotInFlightCheck: Check = {
  id: 'snapshot-in-flight',
  title: 'snapshot transfer',
  alertText: 'a snapshot is being transferred to a lagging member',
  alertRemedy: "Wait for the transfer. If it repeats, check that member's disk and network.",
  runbook: 'member-lagging',
  inputs:
    'snapshotsInFlight, etcd_network_snapshot_receive_inflights_total, etcd_server_snapshot_apply_in_progress_total',
  evaluateMember: (member) => {
    const text = describeSnapshotTransfer(member);
    if (text === undefined) return undefined;
    return {
      severity: 'info',
      text,
      remedy: 'No action is needed if it finishes within minutes.',
      source: 'etcd sends its whole database to a member that lags too far',
    };
  },
  unmeasured: listMissingMetrics,
};

function describeSnapshotTransfer(member: MemberView): string | undefined {
  const isSending = (member.readings.snapshotsInFlight.value ?? 0) > 0;
  return isSending ? 'is sending a snapshot to a lagging member' : describeIncomingSnapshot(member);
}

export function describeIncomingSnapshot({ sample }: MemberView): string | undefined {
  const phase = findSnapshotPhase(sample);
  return phase && (phase === 'installing' ? 'is installing a snapshot' : 'is receiving a snapshot');
}

export const isSendingSnapshot = ({ sample: { metrics } }: MemberView, { id }: MemberView): boolean =>
  metrics !== undefined && (sumSeries(metrics.set, 'etcd_network_snapshot_send_inflights_total', { To: id }) ?? 0) > 0;
