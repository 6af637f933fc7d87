thresholds:
  metrics:
    walFsyncP99:
      warning: 0.001
    backendCommitP99:
      warning: 0.001
    raftIndexLag:
      warning: 0.001
    standstillSeconds:
      warning: 0.001
    applyBacklog:
      warning: 0.001
    applyLagSeconds:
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
    writesPerSecond:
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
    refusedPerSecond:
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
    hostCpuRatio:
      warning: 0.001
    hostCpuStolenRatio:
      warning: 0.001
    hostCpuIoWaitRatio:
      warning: 0.001
    hostMemoryUsedRatio:
      warning: 0.001
    hostSwapUsedBytes:
      warning: 0.001
    hostSwapPagesPerSecond:
      warning: 0.001
    hostDiskBusyRatio:
      warning: 0.001
    hostDiskWaitSeconds:
      warning: 0.001
    hostDiskUsedRatio:
      warning: 0.001
    hostReceivedBytesPerSecond:
      warning: 0.001
    hostSentBytesPerSecond:
      warning: 0.001
    cpuWaitSeconds:
      warning: 0.001
    cpuThrottledPerSecond:
      warning: 0.001
    majorFaultsPerSecond:
      warning: 0.001
    swappedBytes:
      warning: 0.001
    dataDirectoryBytes:
      warning: 0.001
    pendingEvents:
      warning: 0.001
    watchStreams:
      warning: 0.001
    openFds:
      warning: 0.001
    openReads:
      warning: 0.001
    goroutines:
      warning: 0.001
  checks:
    member-down: false
    quorum-lost: false
    no-leader: false
    split-view: false
    too-many-members: false
    client-url-without-tls: false
    learner: false
    backend-commit-p99: false
    peer-disconnected: false
    grpc-slow: false
    proposals-failed: false
    slow-apply: false
    heartbeat-failures: false
    nothing-committed: false
    revision-lag: false
    alarm-nospace: false
    alarm-unknown: false
    db-size: false
    growth-forecast: false
    defrag-in-flight: false
    fd-usage: false
    version-skew: false
    version-advisory: false
    clock-skew: false
    unusual-writes: false
    snapshot-in-flight: false
    many-watchers: false
    endpoint-down: false
    unlisted-endpoint: false
    planned-reboot: false
    address-unknown: false
    restart-risk: false
    lease-leak: false
    disk-space: false
    same-name: false
    steady-growth: false
    unusual-cpu: false
    election-timeout: false
    file-system-hung: false
    log-warning: false
    leases-stale: false
    local-node: false
