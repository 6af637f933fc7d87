import type { Inferred } from './schema/inferred.ts';
import type { leaseClockSchema, lockProblemSchema, maintenanceLockSchema } from './schema/lock-sample.ts';

/** What identified a member's process at `since` (wall ms). Later evidence is compared with it to prove a restart. */
export type ProcessMark = Pick<MaintenanceLock, 'since' | 'restartAfter' | 'raftIndex' | 'version' | 'leaseClock'>;

/** The time in the id of a lease that the member granted at `at`. See `history/episodes/restart-evidence.ts`. */
export type LeaseClock = Inferred<typeof leaseClockSchema>;

/** The value of the key that serializes maintenance actions. A prepared lock also marks its member's process. */
export type MaintenanceLock = Inferred<typeof maintenanceLockSchema>;

/** Why the state of the lock is unknown. */
export type LockProblem = Inferred<typeof lockProblemSchema>;

/** Whether the lock outlives its run, because its member was approved for a shutdown. */
export const isPreparedLock = ({ memberId, phase }: MaintenanceLock): boolean =>
  memberId !== undefined && phase !== 'running';

export const isSameLock = (a: MaintenanceLock, b: MaintenanceLock): boolean =>
  a.since === b.since && a.by === b.by && a.memberId === b.memberId && a.phase === b.phase;
