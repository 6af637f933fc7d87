/** How long etcd, hosts and maintenance steps take. Member states, the drain gate and actions all use this table. */
export const timings = {
  /** The longest normal election. A member that has no leader for longer counts as partitioned. */
  electionSeconds: 4,
  /** From the loss of a leader until all members follow a new one. Election timeouts are 1 to 5 seconds. */
  failoverSeconds: 15,
  /** From the start of a member until it has a leader and is connected to all peers. */
  startSeconds: 15,
  /** From SIGTERM until etcd exits. It closes its client port first, and then waits for open requests. */
  shutdownSeconds: 20,
  /** From a short interruption until peers have reconnected. */
  reconnectSeconds: 5,
  /** A new member copies the database before it serves clients. */
  joinSeconds: 60,
  /** A busy process can be unresponsive for this long. */
  pauseSeconds: 5,
  /** A process restart takes less than this. */
  restartSeconds: 15,
  /** From the boot of a host until its etcd serves clients. */
  bootSeconds: 180,
  /** Three times the duration of a node lease. A kubelet and an API server get this long to return after etcd has. */
  leaseOverdueSeconds: 120,
  /** Waiting for a member is worthwhile for this long after it went down. */
  rebootSeconds: 300,
  /** How long the files of a member can differ from its process before a restart counts as missing. */
  settingsGraceSeconds: 60,
  /** Waiting for a stalled disk is worthwhile for this long. */
  diskStallSeconds: 30,
  /** How long a restart is reported. */
  recentRestartSeconds: 300,
  /** How long two stored entries prove that a member's disk works. */
  writeEvidenceSeconds: 20,
  /** How long a sample waits for a linearizable read. A read that takes longer is overdue. */
  overdueReadSeconds: 1,
  /** The pause between two reads through a member that denies them. */
  deniedReadSeconds: 30,
  /** Entries that are not committed, stored or applied within this time have stalled. */
  stallSeconds: 3,
  /** How long watchers can stay behind before that is a problem, however few they are. */
  slowWatchSeconds: 60,
  /** How long a linearizable read or a commit proves quorum while no majority responds. */
  quorumProofSeconds: 5,
  /** How long a member stays diverged while load prevents another exact comparison. */
  divergenceSeconds: 60,
  /** How long a voter must have been up before the next one can be taken down. */
  minVoterUptimeSeconds: 60,
  /** The gates judge latencies over this window, whatever window the screen or a command uses. */
  gateWindowSeconds: 60,
  /** How long `drain-ready` tolerates a blocker that waiting will not clear. One late response must not fail it. */
  drainBlockerGraceSeconds: 15,
  /** How long `check --can-drain` waits for writes. A cluster that is in use writes within this time. */
  idleClusterSeconds: 15,
  /** The shortest lease of the maintenance lock, and so how long the lock outlives a killed run. */
  lockLeaseSeconds: 60,
  /** How long the lock lasts after a yes from `drain-ready`. By then the member has gone down, or it will not. */
  drainLockSeconds: 1200,
  /** How long `rescue nospace` measures growth. This is long enough to find the busiest writer. */
  growthWatchSeconds: 15,
  /** How long `bundle` records. */
  bundleSeconds: 30,
  /** How long `bundle` waits for one diagnostic, or for the copy of the log. */
  bundlePartSeconds: 45,
} as const;
