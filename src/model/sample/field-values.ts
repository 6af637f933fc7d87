// Other code needs these values and limits of sample fields at run time. An import from `schema` would load zod.

export const maxPolledMembers = 100;

/**
 * These names appear in recordings and /metrics. `local` means that etcdoc could not send its request. `address` means
 * that it knows no usable address for the member, and has no evidence that the member is down.
 */
export const errorKinds = [
  'refused',
  'timeout',
  'reset',
  'dns',
  'tls',
  'auth',
  'rpc',
  'http',
  'parse',
  'too-large',
  'cluster-mismatch',
  'unstarted',
  'local',
  'address',
  'other',
] as const;

/**
 * What the other members' counters show. A member that is frozen or powered off is `silent` for as long as it stays
 * connected. It is `suspect` if the counters have another explanation, such as the silence of another member. If
 * observers differ, the first of these states counts.
 */
export const peerTrafficStates = ['heard', 'unclear', 'suspect', 'silent', 'disconnected'] as const;

/** In the order of etcd's AlarmType enum, starting at 1. */
export const knownAlarms = ['NOSPACE', 'CORRUPT'] as const;

/** Kernel counters of a host. Those that begin with `etcd` cover only the member's process. */
export const hostCounters = [
  /** The total time of all CPUs, followed by its busy, steal and iowait parts. */
  'cpuSeconds',
  'busySeconds',
  'stolenSeconds',
  'ioWaitSeconds',
  /** Pages swapped in and out. */
  'swappedPages',
  /** For the WAL device: the number of reads and writes, their total latency, and the time with I/O in flight. */
  'diskRequests',
  'diskRequestSeconds',
  'diskBusySeconds',
  'receivedBytes',
  'sentBytes',
  /** The run queue wait time of etcd's threads, and the number of time slices that they got. */
  'etcdWaitSeconds',
  'etcdTurns',
  /** How often the cgroup's CPU limit throttled etcd. */
  'etcdThrottles',
  'etcdMajorFaults',
] as const;

export const hostGauges = [
  'memoryBytes',
  'memoryUsedBytes',
  'swapUsedBytes',
  /** The file system of the database, excluding the blocks reserved for root. */
  'diskBytes',
  'diskUsedBytes',
  /** Free space on the WAL's file system, if that is less than on the database's. */
  'logDiskFreeBytes',
  'etcdSwappedBytes',
  'etcdDataBytes',
] as const;

/** The first five are the conditions of the drain gate that would refuse. A `caveat` would only be named in a yes. */
export const reportedRisks = [
  'storage',
  'volatile-storage',
  'files',
  'unit',
  'peer-certificates',
  'force-new-cluster',
  'caveat',
  'pending',
] as const;

export const caFlags = ['trusted-ca-file', 'peer-trusted-ca-file'] as const;

/**
 * What goes wrong at a start: etcd exits, starts without its data, cannot connect to its peers, does not serve the
 * node's client, is not the member that the cluster lists, or is not started at all. `tls` is an exit over a TLS file,
 * which also fails the new connections of a running etcd.
 */
export const faultEffects = ['exit', 'tls', 'data', 'peers', 'clients', 'identity', 'supervisor'] as const;

/** The Kubernetes control plane components whose leases are read. */
export const componentKinds = ['apiserver', 'scheduler', 'controller-manager'] as const;

export const certificateUsages = ['serverAuth', 'clientAuth'] as const;

export const logEventKinds = [
  // The member follows `memberId` in `term`, or has lost that leader.
  'leader',
  'leader-lost',
  // In `term`, some member began to campaign. The member was part of a leadership transfer.
  'pre-vote',
  'transfer',
  // The member took part in the election of `term`.
  'vote',
  // The connection to `memberId` was closed, timed out, or was established.
  'peer-closed',
  'peer-timeout',
  'peer-back',
  // A periodic probe could not connect to `memberId`.
  'probe-failed',
  // A start is followed by `restart` if the member already had data.
  'start',
  'restart',
  'stop',
  // These took `seconds`, and ended at the time of the event.
  'late-heartbeat',
  'slow-fsync',
  'nospace-raised',
  'nospace-disarmed',
] as const;
