# Made from the program's own tables by `npm run generate`.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: etcd-mixin
  namespace: kube-system
  labels:
    app.kubernetes.io/name: etcdoc
spec:
  groups:
    - name: etcd-mixin
      rules:
        - alert: etcdMembersDown
          expr: max without (endpoint) (sum without (instance) (up{job=~".*etcd.*"} == bool 0) or count without (To) (sum without (instance) (rate(etcd_network_peer_sent_failures_total{job=~".*etcd.*"}[2m])) > 0.01)) > 0
          for: 20m
          labels:
            severity: warning
          annotations:
            summary: "etcd: members down {{ $value | humanize }}{{ with $labels.instance }} on {{ . }}{{ end }}."
            description: Look at the member's process and log on its host, and at the way there; do not stop another voter now.
        - alert: etcdInsufficientMembers
          expr: sum without (instance) (up{job=~".*etcd.*"} == bool 1) < ((count without (instance) (up{job=~".*etcd.*"}) + 1) / 2)
          for: 3m
          labels:
            severity: critical
          annotations:
            summary: "etcd: members up {{ $value | humanize }}{{ with $labels.instance }} on {{ . }}{{ end }}."
            description: Bring voters back before anything else. Only when their data is gone for good, take a snapshot of a voter that is left, and restore that one.
        - alert: etcdNoLeader
          expr: etcd_server_has_leader{job=~".*etcd.*"} == 0
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: "etcd: leader seen {{ $value | humanize }}{{ with $labels.instance }} on {{ . }}{{ end }}."
            description: If it lasts longer than an election, look at the peer network and at the voters that are down.
        - alert: etcdHighNumberOfLeaderChanges
          expr: increase((max without (instance) (etcd_server_leader_changes_seen_total{job=~".*etcd.*"}) or (absent(etcd_server_leader_changes_seen_total{job=~".*etcd.*"}) * 0))[15m:1m]) >= 4
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "etcd: leader changes in 15 min {{ $value | humanize }}{{ with $labels.instance }} on {{ . }}{{ end }}."
            description: "If nobody moved the leader, look at its disk and CPU and at the peer network: late heartbeats bring elections."
        - alert: etcdHighNumberOfFailedGRPCRequests
          expr: ((sum without (grpc_type, grpc_code) (rate(grpc_server_handled_total{job=~".*etcd.*", grpc_code=~"Unknown|FailedPrecondition|ResourceExhausted|Internal|Unavailable|DataLoss|DeadlineExceeded"}[5m])) * 100) / sum without (grpc_type, grpc_code) (rate(grpc_server_handled_total{job=~".*etcd.*"}[5m]))) > 1
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: "etcd: percent of gRPC calls that failed {{ $value | humanize }}{{ with $labels.instance }} on {{ . }}{{ end }}."
            description: "Look at quorum, quota and disk first: failed calls are mostly their effect; then at which method fails."
        - alert: etcdHighNumberOfFailedGRPCRequests
          expr: ((sum without (grpc_type, grpc_code) (rate(grpc_server_handled_total{job=~".*etcd.*", grpc_code=~"Unknown|FailedPrecondition|ResourceExhausted|Internal|Unavailable|DataLoss|DeadlineExceeded"}[5m])) * 100) / sum without (grpc_type, grpc_code) (rate(grpc_server_handled_total{job=~".*etcd.*"}[5m]))) > 5
          for: 5m
          labels:
            severity: critical
          annotations:
            summary: "etcd: percent of gRPC calls that failed {{ $value | humanize }}{{ with $labels.instance }} on {{ . }}{{ end }}."
            description: "Look at quorum, quota and disk first: failed calls are mostly their effect; then at which method fails."
        - alert: etcdGRPCRequestsSlow
          expr: histogram_quantile(0.99, sum without (grpc_type) (rate(grpc_server_handling_seconds_bucket{job=~".*etcd.*", grpc_type="unary", grpc_method!="Defragment"}[5m]))) > 0.15
          for: 10m
          labels:
            severity: critical
          annotations:
            summary: "etcd: gRPC p99 {{ $value | humanizeDuration }}{{ with $labels.instance }} on {{ . }}{{ end }}."
            description: Look at disk and CPU of this member, then for large ranges and transactions of single clients.
        - alert: etcdMemberCommunicationSlow
          expr: histogram_quantile(0.99, rate(etcd_network_peer_round_trip_time_seconds_bucket{job=~".*etcd.*"}[5m])) > 0.15
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: "etcd: peer RTT p99 {{ $value | humanizeDuration }}{{ with $labels.instance }} on {{ . }}{{ end }}."
            description: "Look at the network between the members: loss, saturation, distance; raise heartbeat and election time-outs only if the distance is real."
        - alert: etcdHighNumberOfFailedProposals
          expr: rate(etcd_server_proposals_failed_total{job=~".*etcd.*"}[15m]) > 5
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: "etcd: proposals failed {{ $value | humanize }}{{ with $labels.instance }} on {{ . }}{{ end }}."
            description: "Look at leader changes and quorum: proposals fail while there is no leader that can commit them."
        - alert: etcdHighFsyncDurations
          expr: histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket{job=~".*etcd.*"}[5m])) > 0.5
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: "etcd: WAL fsync p99 {{ $value | humanizeDuration }}{{ with $labels.instance }} on {{ . }}{{ end }}."
            description: Look at that member's disk (iostat -x 1), for other writers and for a failing or network-backed volume.
        - alert: etcdHighFsyncDurations
          expr: histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket{job=~".*etcd.*"}[5m])) > 1
          for: 10m
          labels:
            severity: critical
          annotations:
            summary: "etcd: WAL fsync p99 {{ $value | humanizeDuration }}{{ with $labels.instance }} on {{ . }}{{ end }}."
            description: Look at that member's disk (iostat -x 1), for other writers and for a failing or network-backed volume.
        - alert: etcdHighCommitDurations
          expr: histogram_quantile(0.99, rate(etcd_disk_backend_commit_duration_seconds_bucket{job=~".*etcd.*"}[5m])) > 0.25
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: "etcd: backend commit p99 {{ $value | humanizeDuration }}{{ with $labels.instance }} on {{ . }}{{ end }}."
            description: Look at that member's disk; if WAL fsync is fine, look for large writes or a database being read heavily.
        - alert: etcdDatabaseQuotaLowSpace
          expr: ((last_over_time(etcd_mvcc_db_total_size_in_bytes{job=~".*etcd.*"}[5m]) / last_over_time(etcd_server_quota_backend_bytes{job=~".*etcd.*"}[5m])) * 100) > 95
          for: 10m
          labels:
            severity: critical
          annotations:
            summary: "etcd: percent of the quota used {{ $value | humanize }}{{ with $labels.instance }} on {{ . }}{{ end }}."
            description: Find what grows, then make room (etcdoc defrag --cluster); raise the quota only if the data is wanted.
        - alert: etcdExcessiveDatabaseGrowth
          expr: predict_linear(etcd_mvcc_db_total_size_in_bytes{job=~".*etcd.*"}[4h], 14400) > (etcd_server_quota_backend_bytes{job=~".*etcd.*"} > 0)
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: "etcd: database size in four hours {{ $value | humanize1024 }}{{ with $labels.instance }} on {{ . }}{{ end }}."
            description: Find what writes, and see that compaction runs; then make room (etcdoc defrag --cluster).
        - alert: etcdDatabaseHighFragmentationRatio
          expr: ((last_over_time(etcd_mvcc_db_total_size_in_use_in_bytes{job=~".*etcd.*"}[5m]) / last_over_time(etcd_mvcc_db_total_size_in_bytes{job=~".*etcd.*"}[5m])) < 0.5) and (etcd_mvcc_db_total_size_in_use_in_bytes{job=~".*etcd.*"} > 104857600)
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: "etcd: database in use {{ $value | humanizePercentage }}{{ with $labels.instance }} on {{ . }}{{ end }}."
            description: Defragment in a quiet hour, member by member, the leader last (etcdoc defrag --cluster).
