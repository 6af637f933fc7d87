/** What identified a member's process at `since` (wall ms). Later evidence is compared with it to prove a restart. */
export type ProcessMark = {
  readonly since: number;
  /** A process start after this time, on the member's clock, belongs to a new process. */
  readonly restartAfter?: number | undefined;
  /** An announcement after this raft index comes from a new process. */
  readonly raftIndex?: number | undefined;
  readonly version?: string | undefined;
  readonly leaseClock?: LeaseClock | undefined;
};

/** The time in the id of a lease that the member granted at `at`. See `history/episodes/restart-evidence.ts`. */
export type LeaseClock = { readonly ms: number; readonly at: number };

/** The value of the key that serializes maintenance actions. A prepared lock also marks its member's process. */
export type MaintenanceLock = ProcessMark & {
  readonly action: string;
  /** The host name of the holder. */
  readonly by: string;
  /** The member that is being drained. */
  readonly memberId?: string | undefined;
  /**
   * `running`: the lock ends with its run. `prepared`: the member can go down at any moment. A value that another
   * program wrote has no phase, and counts as prepared if it names a member.
   */
  readonly phase?: 'running' | 'prepared' | undefined;
  /** In wall ms, on the holder's clock. */
  readonly expiresAt?: number | undefined;
  /** The raft term in which the lock was prepared. */
  readonly term?: number | undefined;
  /** The key has no lease, so etcd never removes it. */
  readonly isPermanent?: boolean | undefined;
};

/** Why the state of the lock is unknown. */
export type LockProblem = 'denied' | 'unreadable';

/** Whether the lock outlives its run, because its member was approved for a shutdown. */
export const isPreparedLock = ({ memberId, phase }: MaintenanceLock): boolean =>
  memberId !== undefined && phase !== 'running';

export const isSameLock = (a: MaintenanceLock, b: MaintenanceLock): boolean =>
  a.since === b.since && a.by === b.by && a.memberId === b.memberId && a.phase === b.phase;
