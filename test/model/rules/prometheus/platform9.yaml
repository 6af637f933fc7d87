# Platform9's alerts for etcd, as promtool reads them.
groups:
  - name: etcd
    rules:
      - alert: EtcdDown
        expr: up{job="etcd"} offset 5m == 0
        for: 10m
        labels: { severity: critical }
      - alert: EtcdInsufficientMembers
        expr: count by (cluster) (etcd_server_id offset 5m) % 2 == 0
        for: 1m
        labels: { severity: critical }
      - alert: EtcdNoLeader
        expr: etcd_server_has_leader offset 5m == 0
        for: 1m
        labels: { severity: critical }
      - alert: EtcdHighNumberOfLeaderChanges
        expr: increase(etcd_server_leader_changes_seen_total[10m] offset 5m) > 2
        for: 0m
        labels: { severity: high }
      - alert: EtcdHighNumberOfFailedGRPCRequests
        expr: |
          sum by (grpc_service, grpc_method) (rate(grpc_server_handled_total{grpc_code!="OK"}[1m] offset 5m))
            / sum by (grpc_service, grpc_method) (rate(grpc_server_handled_total[1m] offset 5m)) > 0.01
        for: 2m
        labels: { severity: warning }
      - alert: EtcdHighNumberOfFailedProposals
        expr: increase(etcd_server_proposals_failed_total[1h]) > 5
        for: 2m
        labels: { severity: warning }
      - alert: EtcdHighFsyncDurations
        expr: histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket[1m] offset 5m)) > 0.5
        for: 2m
        labels: { severity: warning }
      - alert: EtcdHighCommitDurations
        expr: histogram_quantile(0.99, rate(etcd_disk_backend_commit_duration_seconds_bucket[1m] offset 5m)) > 0.25
        for: 2m
        labels: { severity: warning }
      - alert: EtcdBackupJobFailed
        expr: kube_job_status_failed{job_name=~"etcd-backup.*"} offset 5m > 0
        for: 0m
        labels: { severity: high }
