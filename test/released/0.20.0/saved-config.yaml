metrics:
  keysStored: { gauge: etcd_debugging_mvcc_keys_total }
  leases: { rate: etcd_debugging_lease_granted_total }
thresholds:
  metrics:
    keysStored: { warning: 1, for: 1s }
    walFsyncP99: { warning: 1, critical: 5 }
    backendCommitP99: { warning: 1, critical: 5 }
  checks:
    member-down: { for: 5m }
    learner: false
view:
  window: 300
  sort: health
  reverse: true
  scale: visible
  layout: wide
