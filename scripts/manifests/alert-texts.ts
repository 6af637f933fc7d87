import type { CheckId } from '../../src/model/core/check-id.ts';

/** A Prometheus rule knows only the check and its subject. `remedy` is for checks without a general one. */
export const alertTexts: Readonly<Partial<Record<CheckId, { readonly problem: string; readonly remedy?: string }>>> = {
  'member-down': { problem: 'the member is down or unreachable' },
  'member-unstarted': {
    problem: 'the member was added but has never started',
    remedy: 'Start etcd on its host with --initial-cluster-state=existing, and check its peer URL.',
  },
  'quorum-lost': { problem: 'quorum is lost, so writes fail' },
  'quorum-margin': {
    problem: 'one more failed voter would lose quorum',
    remedy: 'Bring the missing voters back, and do not drain or restart another one.',
  },
  'no-leader': { problem: 'there is no leader' },
  'leader-changes': { problem: 'the leader keeps changing' },
  'split-view': {
    problem: 'the members disagree about the leader, the term or the member list',
    remedy: 'Check the peer port between the members in both directions.',
  },
  'even-members': { problem: 'the number of voters is even' },
  'too-many-members': { problem: 'there are too many voters' },
  'node-roles': {
    problem: 'the members do not match the control-plane nodes',
    remedy: 'Compare etcdctl member list with kubectl get nodes.',
  },
  'client-url-without-tls': { problem: 'a client URL has no TLS' },
  'learner-stuck': { problem: 'the learner is not catching up' },
  learner: { problem: 'the learner has not been promoted' },
  'wal-fsync-p99': { problem: 'WAL fsyncs are slow' },
  'backend-commit-p99': { problem: 'backend commits are slow' },
  'peer-rtt-p99': { problem: 'round trips between peers are slow' },
  'peer-disconnected': { problem: 'a peer connection is down' },
  'grpc-failed': { problem: 'client requests are failing' },
  'grpc-slow': { problem: 'client requests are slow' },
  'proposals-pending': { problem: 'proposals are waiting to be committed' },
  'proposals-failed': { problem: 'proposals are failing' },
  'apply-backlog': { problem: 'committed entries are waiting to be applied' },
  'slow-apply': { problem: 'requests take too long to apply' },
  'slow-read-index': { problem: 'linearizable reads wait too long for the leader' },
  'heartbeat-failures': { problem: 'the leader sends heartbeats late' },
  'no-new-entry': {
    problem: 'replication has stalled',
    remedy: "Check the member's disk, and the network from the leader to its peer port.",
  },
  'nothing-committed': {
    problem: 'proposals are pending, but nothing is committed',
    remedy: 'Check the disks of the voters, and whether large packets reach their peer ports.',
  },
  'follower-lag': {
    problem: 'the member lags behind the leader',
    remedy: "Check the member's disk and CPU, and the network from the leader.",
  },
  'revision-lag': {
    problem: "the member's revision is behind the others",
    remedy: "Check the member's disk and CPU. If the lag stays, compare the data with etcdoc diagnose hashkv.",
  },
  'linearizable-read': {
    problem: 'linearizable reads are slow or fail',
    remedy: "Check the leader's disk and CPU, and the network from this member to the leader.",
  },
  'alarm-nospace': {
    problem: 'the database has reached its quota (NOSPACE), so writes fail',
    remedy: 'Find what grew with etcdoc diagnose keyspace. Then compact, defragment and disarm the alarm.',
  },
  'alarm-corrupt': { problem: 'etcd has detected corrupt data (CORRUPT), so writes fail' },
  'alarm-unknown': {
    problem: 'etcd reports an alarm that etcdoc does not know',
    remedy: "Run etcdctl alarm list, and read the member's log.",
  },
  'quota-used': { problem: 'the database is close to its quota' },
  'db-size': { problem: 'the database is larger than its threshold' },
  'large-quota': {
    problem: 'the quota is above the recommended 8 GiB',
    remedy: 'Check that the host has enough memory for a database of that size.',
  },
  'growth-forecast': { problem: 'the database will reach its quota at its current growth' },
  fragmentation: { problem: 'much of the database is unused space' },
  'defrag-in-flight': { problem: 'a defragmentation is blocking the member' },
  'compaction-stalled': {
    problem: 'the history is not being compacted',
    remedy: "Check the API server's --etcd-compaction-interval, or etcd's --auto-compaction-retention.",
  },
  'fd-usage': { problem: 'the member is running out of file descriptors' },
  'member-restarted': {
    problem: 'the member has restarted',
    remedy: 'If the restart was not planned, run etcdoc diagnose logs on its host.',
  },
  'version-skew': {
    problem: 'the members run different versions',
    remedy: 'Finish the upgrade, one member at a time.',
  },
  'downgrade-enabled': {
    problem: 'a downgrade is enabled',
    remedy: 'Finish the downgrade, or run etcdctl downgrade cancel.',
  },
  'version-advisory': {
    problem: 'this etcd version has a known problem',
    remedy: 'Run etcdoc check to read the advisory, and upgrade to a release that fixes it.',
  },
  'cert-expiry': {
    problem: 'a certificate has expired or expires soon',
    remedy: 'Run etcdoc check on an etcd node to see which certificate it is, and renew it.',
  },
  'clock-skew': {
    problem: 'the clocks of the hosts differ',
    remedy: 'Check the time synchronization on each host (timedatectl).',
  },
  'write-load': {
    problem: 'the write rate is high',
    remedy: 'Run etcdoc diagnose writers on an etcd node to find the client.',
  },
  'unusual-writes': {
    problem: 'there are far more writes than usual',
    remedy: 'Run etcdoc diagnose writers on an etcd node to find the client.',
  },
  'metrics-unavailable': {
    problem: "the member's metrics cannot be read, so its disk is not monitored",
    remedy: 'Run etcdoc on that host, or pass a reachable address with --metrics-urls.',
  },
  'snapshot-in-flight': {
    problem: 'a snapshot is being transferred to a lagging member',
    remedy: "Wait for the transfer. If it repeats, check that member's disk and network.",
  },
  'slow-watchers': { problem: 'watchers are falling behind' },
  'many-watchers': {
    problem: 'the member has close to 50,000 watchers or more',
    remedy: 'Run etcdoc diagnose clients on its host to list the clients.',
  },
  'cluster-mismatch': {
    problem: 'an endpoint belongs to another cluster',
    remedy: 'Check the endpoints. If it should be a member, check whether it started with an empty data directory.',
  },
  'endpoint-down': {
    problem: 'etcdoc cannot reach etcd',
    remedy: "Check that etcd runs. The daemon's log has the connection error.",
  },
  'access-denied': {
    problem: 'etcd rejects the credentials of etcdoc',
    remedy: "Check the daemon's user, password and client certificate.",
  },
  'unlisted-endpoint': {
    problem: 'an endpoint is not in the member list',
    remedy: "Compare the daemon's endpoints with etcdctl member list.",
  },
  stale: {
    problem: 'etcdoc has no current data',
    remedy: "Check the members and the network to them, then the daemon's CPU and memory limits.",
  },
  'nodes-cordoned': {
    problem: 'the nodes of several voters are cordoned',
    remedy: 'Run kubectl get nodes, and finish the maintenance of one node before you reboot the next.',
  },
  'address-unknown': {
    problem: 'no known address reaches the member',
    remedy: 'Correct its --advertise-client-urls, or pass its address with --endpoints.',
  },
  'peer-certificate': {
    problem: 'a peer certificate is not acceptable to the other members',
    remedy: "Check the certificate's CA, addresses and key usages before you restart a member.",
  },
  'settings-differ': {
    problem: 'the member does not run with the settings in its files',
    remedy: 'Run etcdoc check on its host, which shows both values.',
  },
  'restart-risk': {
    problem: 'the member might not survive a restart',
    remedy: 'Do not restart it. Run etcdoc check on its host, which names the file at fault.',
  },
  'lease-leak': {
    problem: 'leases are granted faster than they end',
    remedy: 'Find the client that takes a lease per request, and make it reuse or revoke them.',
  },
  'leader-lost': {
    problem: 'the member keeps losing the leader',
    remedy: 'Check its peer network and CPU, and compare its --election-timeout with that of the others.',
  },
  'disk-space': {
    problem: 'the disk of the data directory or the WAL is almost full',
    remedy: "Free space on that disk, but leave etcd's files alone. etcd exits when the disk is full.",
  },
  'went-back': {
    problem: 'the data has gone back to an older state',
    remedy: 'Find out whether a snapshot was restored or an empty cluster was started. Keep every data directory.',
  },
  'same-name': {
    problem: 'several members have the same name',
    remedy: 'Give each member its own --name, one member at a time.',
  },
  'failures-rising': {
    problem: 'a failure counter of etcd is rising',
    remedy: 'Run etcdoc check to see which counter it is, and etcdoc diagnose logs on that host.',
  },
  'steady-growth': {
    problem: 'a resource such as watchers, keys or memory keeps growing',
    remedy: 'Run etcdoc top to see which one it is, and look for a client that leaks it.',
  },
  'member-differs': {
    problem: "the member's settings or sizes differ from the others",
    remedy: 'Run etcdoc check -v to see the difference.',
  },
  'unusual-cpu': {
    problem: 'the member uses much more CPU than usual',
    remedy: 'Run etcdoc diagnose clients on its host to look for expensive requests.',
  },
  'past-trouble': {
    problem: 'the member has had stalls or failures since it started',
    remedy: 'Run etcdoc diagnose logs on its host to see when.',
  },
  'election-timeout': {
    problem: 'the election timeout is too short for the heartbeat interval',
    remedy: 'Use the same --heartbeat-interval and --election-timeout on all members.',
  },
  'force-new-cluster': {
    problem: 'force-new-cluster is set, so the next start drops the other members',
    remedy: "Take the setting out of the member's configuration before etcd restarts.",
  },
  'file-system-hung': { problem: "a file system with etcd's data or log is not responding" },
  'backup-age': { problem: 'there is no recent intact backup' },
  'log-warning': { problem: 'etcd keeps logging the same warning' },
  'local-node': {
    problem: 'the node cannot use its etcd',
    remedy: 'Run etcdoc check on its host, which names the reason.',
  },
  'repeated-failure': { problem: 'the member keeps failing' },
  'leases-stale': { problem: 'Kubernetes leases are not being renewed' },
};
