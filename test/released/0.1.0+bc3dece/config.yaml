thresholds:
  metrics:
    walFsyncP99:
      warning: 0.001
    backendCommitP99:
      warning: 0.001
    raftIndexLag:
      warning: 0.001
    applyBacklog:
      warning: 0.001
    revisionLag:
      warning: 0.001
    leaderChanges:
      warning: 0.001
    proposalsPending:
      warning: 0.001
    proposalsFailedPerSecond:
      warning: 0.001
    proposalsCommittedPerSecond:
      warning: 0.001
    proposalsAppliedPerSecond:
      warning: 0.001
    slowApplyPerSecond:
      warning: 0.001
    slowReadIndexPerSecond:
      warning: 0.001
    heartbeatFailuresPerSecond:
      warning: 0.001
    peerRttP99:
      warning: 0.001
    peerSentBytesPerSecond:
      warning: 0.001
    peerReceivedBytesPerSecond:
      warning: 0.001
    snapshotsInFlight:
      warning: 0.001
    dbSizeBytes:
      warning: 0.001
    dbInUseBytes:
      warning: 0.001
    dbInUseRatio:
      warning: 0.001
    quotaBytes:
      warning: 0.001
    quotaUsedRatio:
      warning: 0.001
    dbGrowthBytesPerSecond:
      warning: 0.001
    secondsToQuota:
      warning: 0.001
    keys:
      warning: 0.001
    defragInFlight:
      warning: 0.001
    secondsSinceCompaction:
      warning: 0.001
    grpcFailedRatio:
      warning: 0.001
    grpcP99:
      warning: 0.001
    putsPerSecond:
      warning: 0.001
    rangesPerSecond:
      warning: 0.001
    txnsPerSecond:
      warning: 0.001
    deletesPerSecond:
      warning: 0.001
    watchers:
      warning: 0.001
    slowWatchers:
      warning: 0.001
    clientSentBytesPerSecond:
      warning: 0.001
    clientReceivedBytesPerSecond:
      warning: 0.001
    cpuCores:
      warning: 0.001
    residentBytes:
      warning: 0.001
    openFdsRatio:
      warning: 0.001
    uptimeSeconds:
      warning: 0.001
    statusRttSeconds:
      warning: 0.001
    linearizableReadSeconds:
      warning: 0.001
  checks:
    member-down: false
    quorum-lost: false
    no-leader: false
    split-view: false
    too-many-members: false
    learner: false
    backend-commit-p99: false
    peer-disconnected: false
    grpc-slow: false
    proposals-failed: false
    slow-apply: false
    heartbeat-failures: false
    revision-lag: false
    alarm-nospace: false
    quota-used: false
    growth-forecast: false
    defrag-in-flight: false
    fd-usage: false
    version-skew: false
    cert-expiry: false
    write-load: false
    snapshot-in-flight: false
    cluster-mismatch: false
    stale: false
