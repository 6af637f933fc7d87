import { listSeries } from '../../model/sample/metric-set.ts';
import type { Alert } from '../../model/view/finding.ts';
import type { ClusterView } from '../../model/view/view.ts';

type DaemonTopology = {
  readonly scope: 'local' | 'cluster';
  /** The id of the member on this host, if known. */
  readonly localId: string | undefined;
  /** Whether the daemon on a member's host responds. Undefined if it has not been or cannot be probed. */
  readonly isDaemonAlive: (memberId: string) => boolean | undefined;
};

/**
 * Selects the alerts that this daemon reports when every member has a daemon. Each one reports its own member and its
 * host's files. One elected daemon also reports the cluster, and members whose daemon is unresponsive.
 * The lowest id wins among reachable members whose daemon is not known to be down. A member that is known only from the
 * local member's peer connections takes part only if its daemon responds.
 * With cluster scope, no local member or no reachable peer, this daemon reports everything, because a duplicate
 * notification is better than none.
 */
export function createAlertFilter(
  view: ClusterView,
  { scope, localId, isDaemonAlive }: DaemonTopology,
): (alert: Alert) => boolean {
  if (scope === 'cluster' || localId === undefined) return () => true;
  const canReport = (id: string) => id === localId || isDaemonAlive(id) !== false;
  const reachable = view.members.filter(({ id, access }) => access !== 'down' && canReport(id));
  const connected = listConnectedIds(view, localId).filter((id) => isDaemonAlive(id) === true);
  const lowest = [...reachable.map(({ id }) => id), ...connected].sort(compareIds)[0];
  const reportsCluster = lowest === undefined || lowest === localId;
  const isMember = (subject: string) => view.members.some(({ id }) => id === subject);
  const hasPeerMetrics = view.members.some(({ id, sample }) => id !== localId && sample.metrics !== undefined);
  return ({ subject, finding: { subjectType, isUsual } }) => {
    // If metrics are visible only locally, the elected daemon does not know this member's latency.
    if (isUsual && !hasPeerMetrics) return true;
    if (subject === localId || subjectType === 'file' || subjectType === 'endpoint') return true;
    return reportsCluster && !(isMember(subject) && isDaemonAlive(subject) === true);
  };
}

/** Lists the local member's active peers. Returns none unless its metrics are the only data available. */
function listConnectedIds(view: ClusterView, localId: string): readonly string[] {
  const page = view.members.find(({ id }) => id === localId)?.sample.metrics;
  if (view.clusterId !== undefined || !page) return [];
  const peers = listSeries(page.set, 'etcd_network_active_peers');
  return peers.flatMap(({ labels, value }) => (value > 0 && labels.Remote ? [labels.Remote] : []));
}

/** Ids are hex without leading zeros, so a shorter id is lower. */
const compareIds = (a: string, b: string): number => a.length - b.length || (a < b ? -1 : 1);
