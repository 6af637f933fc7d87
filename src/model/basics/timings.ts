/**
 * Long waits, in seconds. Tests that would have to sit through them run a build in which all of them are scaled down
 * by one factor (test/cli/short-timings.ts). A released build has no way to shorten them.
 */
export const timings = {
  /** How long a voter must have been up before the next one can be taken down. */
  minVoterUptimeSeconds: 60,
  /** How long `drain-ready` tolerates a blocker that waiting will not clear. One late response must not fail it. */
  drainBlockerGraceSeconds: 15,
  /** How long `check --can-drain` waits for writes. A cluster that is in use writes within this time. */
  idleClusterSeconds: 15,
  /** The shortest lease of the maintenance lock, and so how long the lock outlives a killed run. */
  lockLeaseSeconds: 60,
  /** How long `rescue nospace` measures growth. This is long enough to find the busiest writer. */
  growthWatchSeconds: 15,
} as const;
