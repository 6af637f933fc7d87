import * as z from 'zod';
import { logEventKinds } from '../field-values.ts';
import { zSeconds, zText, zTime, zUnsigned } from './fields.ts';
import { writesSampleSchema } from './writes-sample.ts';

const maxPastItems = 2000;

export const walTickSchema = z.tuple([zTime, zUnsigned, zUnsigned]);

const walEventKinds = [
  'election',
  // A member announces each start. `join` is its first one.
  'join',
  'restart',
  // `reboot` is a new boot ID in the Node object.
  'cordon',
  'uncordon',
  'reboot',
  'nospace-raised',
  'nospace-disarmed',
  // Until the next tick, a snapshot has replaced some entries, or the timestamps contradict each other.
  'hole',
  'undated',
] as const;

export const walEventSchema = z.object({
  kind: z.enum(walEventKinds),
  /** The last tick before the entry. For a cordon, the time in the Node object, if it has one. */
  at: zTime,
  term: zUnsigned.int().optional(),
  memberId: zText.optional(),
  node: zText.optional(),
});

export const walPastSchema = z.object({
  /** One tick per distinct timestamp, in whole seconds, oldest first. The list is never empty. */
  ticks: z.array(walTickSchema).max(maxPastItems),
  events: z.array(walEventSchema).max(maxPastItems),
  /** Consecutive periods, oldest first. `at` is the end of each. */
  writers: z.array(writesSampleSchema.extend({ at: zTime })).max(100),
});

export const logEventSchema = z.object({
  kind: z.enum(logEventKinds),
  at: zTime,
  memberId: zText.optional(),
  term: zUnsigned.int().optional(),
  seconds: zSeconds.optional(),
});

export const logPastSchema = z.object({
  /** Every line from this time on was searched. */
  from: zTime,
  /** The time of the last line at the level `info`, or 0 if the search found none. Most events have that level. */
  infoAt: zTime.optional(),
  /** Oldest first. */
  events: z.array(logEventSchema).max(maxPastItems),
});

export const pastSampleSchema = z.object({
  memberId: zText.optional(),
  wal: walPastSchema.optional(),
  log: logPastSchema.optional(),
  /** A WAL without timestamps has a NOSPACE alarm that was disarmed at some time after this one. */
  fullAfter: zTime.optional(),
  /** Why the WAL or the log of that member is missing here. */
  walProblem: zText.optional(),
  logProblem: zText.optional(),
});
