import * as z from 'zod';
import { zText, zTime, zUnsigned } from './fields.ts';

export const leaseClockSchema = z.object({ ms: zTime, at: zTime });

export const maintenanceLockSchema = z.object({
  action: zText,
  /** The host name of the holder. */
  by: zText,
  since: zTime,
  /** The member that is being drained. */
  memberId: zText.optional(),
  /**
   * `running`: the lock ends with its run. `prepared`: the member can go down at any moment. A value that another
   * program wrote has no phase, and counts as prepared if it names a member.
   */
  phase: z.enum(['running', 'prepared']).optional(),
  /** In wall ms, on the holder's clock. */
  expiresAt: zTime.optional(),
  /** A process start after this time, on the member's clock, belongs to a new process. */
  restartAfter: zTime.optional(),
  /** An announcement after this raft index comes from a new process. */
  raftIndex: zUnsigned.optional(),
  version: zText.optional(),
  leaseClock: leaseClockSchema.optional(),
  /** The raft term in which the lock was prepared. */
  term: zUnsigned.optional(),
  /** The key has no lease, so etcd never removes it. */
  isPermanent: z.boolean().optional(),
});

export const lockProblemSchema = z.enum(['denied', 'unreadable']);
