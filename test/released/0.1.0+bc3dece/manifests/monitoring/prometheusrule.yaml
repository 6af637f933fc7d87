# Made from the program's own tables by `npm run manifests`.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: etcdoc
  namespace: kube-system
  labels:
    app.kubernetes.io/name: etcdoc
spec:
  groups:
    - name: etcdoc
      rules:
        - alert: EtcdMemberDown
          expr: max by (cluster, check, severity, member, member_id) (etcdoc_alert_active{check="member-down", severity=~"warning|critical"}) > 0
          annotations:
            summary: "etcd, {{ $labels.member }}: member down."
            description: Look at the member's process and log on its host, and at the way there; do not stop another voter now.
        - alert: EtcdMemberUnstarted
          expr: max by (cluster, check, severity, member, member_id) (etcdoc_alert_active{check="member-unstarted", severity=~"warning|critical"}) > 0
          annotations:
            summary: "etcd, {{ $labels.member }}: member never started."
            description: Look at the members it names.
        - alert: EtcdQuorumLost
          expr: max by (cluster, check, severity, member, member_id) (etcdoc_alert_active{check="quorum-lost", severity=~"warning|critical"}) > 0
          annotations:
            summary: "etcd, {{ $labels.member }}: quorum lost."
            description: Bring voters back before anything else; restore from a snapshot only when their data is gone for good.
        - alert: EtcdQuorumMargin
          expr: max by (cluster, check, severity, member, member_id) (etcdoc_alert_active{check="quorum-margin", severity=~"warning|critical"}) > 0
          annotations:
            summary: "etcd, {{ $labels.member }}: quorum without margin."
            description: Look at the members it names.
        - alert: EtcdNoLeader
          expr: max by (cluster, check, severity, member, member_id) (etcdoc_alert_active{check="no-leader", severity=~"warning|critical"}) > 0
          annotations:
            summary: "etcd, {{ $labels.member }}: no leader."
            description: If it lasts longer than an election, look at the peer network and at the voters that are down.
        - alert: EtcdLeaderChanges
          expr: max by (cluster, check, severity, member, member_id) (etcdoc_alert_active{check="leader-changes", severity=~"warning|critical"}) > 0
          annotations:
            summary: "etcd, {{ $labels.member }}: leader changes."
            description: "Look at the leader's disk and CPU and at the peer network: heartbeats come late."
        - alert: EtcdSplitView
          expr: max by (cluster, check, severity, member, member_id) (etcdoc_alert_active{check="split-view", severity=~"warning|critical"}) > 0
          annotations:
            summary: "etcd, {{ $labels.member }}: members disagree."
            description: Look at the members it names.
        - alert: EtcdEvenMembers
          expr: max by (cluster, check, severity, member, member_id) (etcdoc_alert_active{check="even-members", severity=~"warning|critical"}) > 0
          annotations:
            summary: "etcd, {{ $labels.member }}: even number of voters."
            description: Add a member or remove one, so that the number of voters is odd.
        - alert: EtcdTooManyMembers
          expr: max by (cluster, check, severity, member, member_id) (etcdoc_alert_active{check="too-many-members", severity=~"warning|critical"}) > 0
          annotations:
            summary: "etcd, {{ $labels.member }}: too many voters."
            description: Remove members until five or seven are left.
        - alert: EtcdLearnerStuck
          expr: max by (cluster, check, severity, member, member_id) (etcdoc_alert_active{check="learner-stuck", severity=~"warning|critical"}) > 0
          annotations:
            summary: "etcd, {{ $labels.member }}: learner stuck."
            description: Look at the members it names.
        - alert: EtcdLearner
          expr: max by (cluster, check, severity, member, member_id) (etcdoc_alert_active{check="learner", severity=~"warning|critical"}) > 0
          annotations:
            summary: "etcd, {{ $labels.member }}: learner."
            description: etcdctl member promote once it has caught up; K3s and RKE2 do so themselves.
        - alert: EtcdWalFsyncP99
          expr: max by (cluster, check, severity, member, member_id) (etcdoc_alert_active{check="wal-fsync-p99", severity=~"warning|critical"}) > 0
          annotations:
            summary: "etcd, {{ $labels.member }}: WAL fsync p99."
            description: "Look at that member's disk: iostat -x 1, other writers on the device, a failing or network-backed volume."
        - alert: EtcdBackendCommitP99
          expr: max by (cluster, check, severity, member, member_id) (etcdoc_alert_active{check="backend-commit-p99", severity=~"warning|critical"}) > 0
          annotations:
            summary: "etcd, {{ $labels.member }}: backend commit p99."
            description: Look at that member's disk; if WAL fsync is fine, look for large writes or a database being read heavily.
        - alert: EtcdPeerRttP99
          expr: max by (cluster, check, severity, member, member_id) (etcdoc_alert_active{check="peer-rtt-p99", severity=~"warning|critical"}) > 0
          annotations:
            summary: "etcd, {{ $labels.member }}: peer RTT p99."
            description: "Look at the network between the members: loss, saturation, distance; raise heartbeat and election time-outs only if the distance is real."
        - alert: EtcdPeerDisconnected
          expr: max by (cluster, check, severity, member, member_id) (etcdoc_alert_active{check="peer-disconnected", severity=~"warning|critical"}) > 0
          annotations:
            summary: "etcd, {{ $labels.member }}: peer disconnected."
            description: Look at the network between the members on the peer port, both ways.
        - alert: EtcdGrpcFailed
          expr: max by (cluster, check, severity, member, member_id) (etcdoc_alert_active{check="grpc-failed", severity=~"warning|critical"}) > 0
          annotations:
            summary: "etcd, {{ $labels.member }}: gRPC failed."
            description: "Look at quorum, quota and disk first: failed calls are mostly their effect; then at which method fails."
        - alert: EtcdGrpcSlow
          expr: max by (cluster, check, severity, member, member_id) (etcdoc_alert_active{check="grpc-slow", severity=~"warning|critical"}) > 0
          annotations:
            summary: "etcd, {{ $labels.member }}: gRPC p99."
            description: Look at disk and CPU of this member, then for large ranges and transactions of single clients.
        - alert: EtcdProposalsPending
          expr: max by (cluster, check, severity, member, member_id) (etcdoc_alert_active{check="proposals-pending", severity=~"warning|critical"}) > 0
          annotations:
            summary: "etcd, {{ $labels.member }}: proposals pending."
            description: "Look at the leader's disk and at the write load: proposals come faster than they are committed."
        - alert: EtcdProposalsFailed
          expr: max by (cluster, check, severity, member, member_id) (etcdoc_alert_active{check="proposals-failed", severity=~"warning|critical"}) > 0
          annotations:
            summary: "etcd, {{ $labels.member }}: proposals failed."
            description: "Look at leader changes and quorum: proposals fail while there is no leader that can commit them."
        - alert: EtcdApplyBacklog
          expr: max by (cluster, check, severity, member, member_id) (etcdoc_alert_active{check="apply-backlog", severity=~"warning|critical"}) > 0
          annotations:
            summary: "etcd, {{ $labels.member }}: apply backlog."
            description: "Reduce load on this member and look for slow applies: large ranges, a slow disk, CPU starvation."
        - alert: EtcdSlowApply
          expr: max by (cluster, check, severity, member, member_id) (etcdoc_alert_active{check="slow-apply", severity=~"warning|critical"}) > 0
          annotations:
            summary: "etcd, {{ $labels.member }}: slow applies."
            description: Look at this member's disk and CPU, and for large ranges and transactions in its log (took too long).
        - alert: EtcdSlowReadIndex
          expr: max by (cluster, check, severity, member, member_id) (etcdoc_alert_active{check="slow-read-index", severity=~"warning|critical"}) > 0
          annotations:
            summary: "etcd, {{ $labels.member }}: slow read indexes."
            description: "Look at the link to the leader and at the leader itself: it answers late whether it still leads."
        - alert: EtcdHeartbeatFailures
          expr: max by (cluster, check, severity, member, member_id) (etcdoc_alert_active{check="heartbeat-failures", severity=~"warning|critical"}) > 0
          annotations:
            summary: "etcd, {{ $labels.member }}: heartbeat failures."
            description: "Look at the leader's disk and CPU: it sends heartbeats late, and followers may elect another leader."
        - alert: EtcdFollowerLag
          expr: max by (cluster, check, severity, member, member_id) (etcdoc_alert_active{check="follower-lag", severity=~"warning|critical"}) > 0
          annotations:
            summary: "etcd, {{ $labels.member }}: follower lag."
            description: Look at the members it names.
        - alert: EtcdRevisionLag
          expr: max by (cluster, check, severity, member, member_id) (etcdoc_alert_active{check="revision-lag", severity=~"warning|critical"}) > 0
          annotations:
            summary: "etcd, {{ $labels.member }}: revision lag."
            description: Look at the members it names.
        - alert: EtcdLinearizableRead
          expr: max by (cluster, check, severity, member, member_id) (etcdoc_alert_active{check="linearizable-read", severity=~"warning|critical"}) > 0
          annotations:
            summary: "etcd, {{ $labels.member }}: linearizable read."
            description: Look at the members it names.
        - alert: EtcdAlarmNospace
          expr: max by (cluster, check, severity, member, member_id) (etcdoc_alert_active{check="alarm-nospace", severity=~"warning|critical"}) > 0
          annotations:
            summary: "etcd, {{ $labels.member }}: alarm NOSPACE."
            description: Look at the members it names.
        - alert: EtcdAlarmCorrupt
          expr: max by (cluster, check, severity, member, member_id) (etcdoc_alert_active{check="alarm-corrupt", severity=~"warning|critical"}) > 0
          annotations:
            summary: "etcd, {{ $labels.member }}: alarm CORRUPT."
            description: Look at the members it names.
        - alert: EtcdQuotaUsed
          expr: max by (cluster, check, severity, member, member_id) (etcdoc_alert_active{check="quota-used", severity=~"warning|critical"}) > 0
          annotations:
            summary: "etcd, {{ $labels.member }}: quota used."
            description: Find what grows; compact, then defragment member by member; raise the quota only if the data is wanted.
        - alert: EtcdDbSize
          expr: max by (cluster, check, severity, member, member_id) (etcdoc_alert_active{check="db-size", severity=~"warning|critical"}) > 0
          annotations:
            summary: "etcd, {{ $labels.member }}: database size."
            description: Find what grows; compact, then defragment member by member.
        - alert: EtcdGrowthForecast
          expr: max by (cluster, check, severity, member, member_id) (etcdoc_alert_active{check="growth-forecast", severity=~"warning|critical"}) > 0
          annotations:
            summary: "etcd, {{ $labels.member }}: growth forecast."
            description: Find what writes; see that compaction runs, compact, then defragment member by member.
        - alert: EtcdFragmentation
          expr: max by (cluster, check, severity, member, member_id) (etcdoc_alert_active{check="fragmentation", severity=~"warning|critical"}) > 0
          annotations:
            summary: "etcd, {{ $labels.member }}: fragmentation."
            description: Defragment member by member, the leader last, in a quiet hour.
        - alert: EtcdDefragInFlight
          expr: max by (cluster, check, severity, member, member_id) (etcdoc_alert_active{check="defrag-in-flight", severity=~"warning|critical"}) > 0
          annotations:
            summary: "etcd, {{ $labels.member }}: defragmentation in flight."
            description: Wait for it to end before touching another member.
        - alert: EtcdCompactionStalled
          expr: max by (cluster, check, severity, member, member_id) (etcdoc_alert_active{check="compaction-stalled", severity=~"warning|critical"}) > 0
          annotations:
            summary: "etcd, {{ $labels.member }}: compaction stalled."
            description: Look at the members it names.
        - alert: EtcdFdUsage
          expr: max by (cluster, check, severity, member, member_id) (etcdoc_alert_active{check="fd-usage", severity=~"warning|critical"}) > 0
          annotations:
            summary: "etcd, {{ $labels.member }}: file descriptors used."
            description: Raise the limit (LimitNOFILE) and look for clients that open connections and leave them.
        - alert: EtcdMemberRestarted
          expr: max by (cluster, check, severity, member, member_id) (etcdoc_alert_active{check="member-restarted", severity=~"warning|critical"}) > 0
          annotations:
            summary: "etcd, {{ $labels.member }}: member restarted."
            description: Look at the members it names.
        - alert: EtcdVersionSkew
          expr: max by (cluster, check, severity, member, member_id) (etcdoc_alert_active{check="version-skew", severity=~"warning|critical"}) > 0
          annotations:
            summary: "etcd, {{ $labels.member }}: version skew."
            description: Look at the members it names.
        - alert: EtcdVersionAdvisory
          expr: max by (cluster, check, severity, member, member_id) (etcdoc_alert_active{check="version-advisory", severity=~"warning|critical"}) > 0
          annotations:
            summary: "etcd, {{ $labels.member }}: known-bad release."
            description: Look at the members it names.
        - alert: EtcdCertExpiry
          expr: max by (cluster, check, severity, member, member_id) (etcdoc_alert_active{check="cert-expiry", severity=~"warning|critical"}) > 0
          annotations:
            summary: "etcd, {{ $labels.member }}: certificate expiry."
            description: Look at the members it names.
        - alert: EtcdClockSkew
          expr: max by (cluster, check, severity, member, member_id) (etcdoc_alert_active{check="clock-skew", severity=~"warning|critical"}) > 0
          annotations:
            summary: "etcd, {{ $labels.member }}: clock skew."
            description: Look at the members it names.
        - alert: EtcdWriteLoad
          expr: max by (cluster, check, severity, member, member_id) (etcdoc_alert_active{check="write-load", severity=~"warning|critical"}) > 0
          annotations:
            summary: "etcd, {{ $labels.member }}: write load."
            description: Look at the members it names.
        - alert: EtcdMetricsUnavailable
          expr: max by (cluster, check, severity, member, member_id) (etcdoc_alert_active{check="metrics-unavailable", severity=~"warning|critical"}) > 0
          annotations:
            summary: "etcd, {{ $labels.member }}: metrics unavailable."
            description: Look at the log of the job.
        - alert: EtcdSnapshotInFlight
          expr: max by (cluster, check, severity, member, member_id) (etcdoc_alert_active{check="snapshot-in-flight", severity=~"warning|critical"}) > 0
          annotations:
            summary: "etcd, {{ $labels.member }}: snapshot in flight."
            description: Look at the members it names.
        - alert: EtcdSlowWatchers
          expr: max by (cluster, check, severity, member, member_id) (etcdoc_alert_active{check="slow-watchers", severity=~"warning|critical"}) > 0
          annotations:
            summary: "etcd, {{ $labels.member }}: slow watchers."
            description: Look for clients that watch old revisions or read slowly, and at the CPU and network of this member.
        - alert: EtcdClusterMismatch
          expr: max by (cluster, check, severity, member, member_id) (etcdoc_alert_active{check="cluster-mismatch", severity=~"warning|critical"}) > 0
          annotations:
            summary: "etcd, {{ $labels.member }}: endpoint of another cluster."
            description: Look at the members it names.
        - alert: EtcdEndpointDown
          expr: max by (cluster, check, severity, member, member_id) (etcdoc_alert_active{check="endpoint-down", severity=~"warning|critical"}) > 0
          annotations:
            summary: "etcd, {{ $labels.member }}: nobody answers."
            description: Look at the members it names.
        - alert: EtcdStale
          expr: max by (cluster, check, severity, member, member_id) (etcdoc_alert_active{check="stale", severity=~"warning|critical"}) > 0
          annotations:
            summary: "etcd, {{ $labels.member }}: stale reading."
            description: Look at the members it names.
    - name: etcdoc-itself
      rules:
        - alert: EtcdocAbsent
          expr: absent(etcdoc_build_info)
          for: 5m
          labels:
            severity: critical
          annotations:
            summary: "No etcdoc is scraped: nobody watches etcd."
            description: Look at the pods of the DaemonSet etcdoc, and at whether Prometheus lists them among its targets.
        - alert: EtcdocGone
          expr: max by (cluster, instance, node) (max_over_time(etcdoc_build_info[1h])) unless on (instance) etcdoc_build_info
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: The etcdoc at {{ $labels.instance }} is no longer scraped.
            description: Look at its pod and at its node; where the node was removed, this ends within the hour by itself.
        - alert: EtcdocSilent
          expr: etcdoc_status{status="stale"} == 1
          for: 2m
          labels:
            severity: critical
          annotations:
            summary: The etcdoc at {{ $labels.instance }} has had no answer from etcd for a while.
            description: "Look at etcd on that host first, then at the log of the pod: it names what every poll failed by."
        - alert: EtcdocLoopFails
          expr: increase(etcdoc_loop_errors_total[15m]) > 0
          labels:
            severity: warning
          annotations:
            summary: Steps of the loop of the etcdoc at {{ $labels.instance }} failed.
            description: "A fault of etcdoc itself: its log says which step, and why."
        - alert: EtcdocReloadFailed
          expr: increase(etcdoc_reloads_total{result="failed"}[15m]) > 0
          labels:
            severity: warning
          annotations:
            summary: The etcdoc at {{ $labels.instance }} keeps its old configuration.
            description: The new one cannot be used; the log of the pod names the line.
        - alert: EtcdocOutputFails
          expr: sum without (result) (increase(etcdoc_output_notices_total{result=~"failed|dropped"}[15m])) > 0
          labels:
            severity: warning
          annotations:
            summary: Alerts of the etcdoc at {{ $labels.instance }} do not reach {{ $labels.output }}.
            description: Look at that receiver and the way there; the log of the pod says what each attempt failed by.
        - alert: EtcdocLinesDropped
          expr: increase(etcdoc_lines_dropped_total[15m]) > 0
          labels:
            severity: warning
          annotations:
            summary: Alert lines of the etcdoc at {{ $labels.instance }} were dropped.
            description: Whatever reads the standard output of the pod is too slow or stands still.
