# Made from the program's own tables by `npm run generate`.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: etcd-platform9
  namespace: kube-system
  labels:
    app.kubernetes.io/name: etcdoc
spec:
  groups:
    - name: etcd-platform9
      rules:
        - alert: EtcdDown
          expr: up{job=~".*etcd.*"} offset 5m == 0
          for: 10m
          labels:
            severity: critical
          annotations:
            summary: "etcd: member up {{ $value | humanize }}{{ with $labels.instance }} on {{ . }}{{ end }}."
            description: Look at the member's process and log on its host, and at the way there; do not stop another voter now.
        - alert: EtcdInsufficientMembers
          expr: (count by (cluster) (etcd_server_id{job=~".*etcd.*"} offset 5m) % 2) == 0
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: "etcd: an even number of members give metrics; the remainder by 2 is {{ $value | humanize }}{{ with $labels.instance }} on {{ . }}{{ end }}."
            description: If a member is down, bring it back, and add none meanwhile. Only if all answer, add or remove one, so that the number of voters is odd.
        - alert: EtcdNoLeader
          expr: etcd_server_has_leader{job=~".*etcd.*"} offset 5m == 0
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: "etcd: leader seen {{ $value | humanize }}{{ with $labels.instance }} on {{ . }}{{ end }}."
            description: If it lasts longer than an election, look at the peer network and at the voters that are down.
        - alert: EtcdHighNumberOfLeaderChanges
          expr: increase(etcd_server_leader_changes_seen_total{job=~".*etcd.*"}[10m] offset 5m) > 2
          labels:
            severity: high
          annotations:
            summary: "etcd: leader changes in 10 min {{ $value | humanize }}{{ with $labels.instance }} on {{ . }}{{ end }}."
            description: "If nobody moved the leader, look at its disk and CPU and at the peer network: late heartbeats bring elections."
        - alert: EtcdHighNumberOfFailedGRPCRequests
          expr: (sum by (grpc_service, grpc_method) (rate(grpc_server_handled_total{job=~".*etcd.*", grpc_code!="OK"}[1m] offset 5m)) / sum by (grpc_service, grpc_method) (rate(grpc_server_handled_total{job=~".*etcd.*"}[1m] offset 5m))) > 0.01
          for: 2m
          labels:
            severity: warning
          annotations:
            summary: "etcd: gRPC calls that failed {{ $value | humanizePercentage }}{{ with $labels.instance }} on {{ . }}{{ end }}."
            description: "Look at quorum, quota and disk first: failed calls are mostly their effect; then at which method fails."
        - alert: EtcdHighNumberOfFailedProposals
          expr: increase(etcd_server_proposals_failed_total{job=~".*etcd.*"}[1h]) > 5
          for: 2m
          labels:
            severity: warning
          annotations:
            summary: "etcd: proposals failed in an hour {{ $value | humanize }}{{ with $labels.instance }} on {{ . }}{{ end }}."
            description: "Look at leader changes and quorum: proposals fail while there is no leader that can commit them."
        - alert: EtcdHighFsyncDurations
          expr: histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket{job=~".*etcd.*"}[1m] offset 5m)) > 0.5
          for: 2m
          labels:
            severity: warning
          annotations:
            summary: "etcd: WAL fsync p99 {{ $value | humanizeDuration }}{{ with $labels.instance }} on {{ . }}{{ end }}."
            description: Look at that member's disk (iostat -x 1), for other writers and for a failing or network-backed volume.
        - alert: EtcdHighCommitDurations
          expr: histogram_quantile(0.99, rate(etcd_disk_backend_commit_duration_seconds_bucket{job=~".*etcd.*"}[1m] offset 5m)) > 0.25
          for: 2m
          labels:
            severity: warning
          annotations:
            summary: "etcd: backend commit p99 {{ $value | humanizeDuration }}{{ with $labels.instance }} on {{ . }}{{ end }}."
            description: Look at that member's disk; if WAL fsync is fine, look for large writes or a database being read heavily.
        - alert: EtcdBackupJobFailed
          expr: kube_job_status_failed{job_name=~"etcd-backup.*"} offset 5m > 0
          labels:
            severity: high
          annotations:
            summary: "etcd: backup jobs failed {{ $value | humanize }}{{ with $labels.instance }} on {{ . }}{{ end }}."
            description: Look at the log of the job.
