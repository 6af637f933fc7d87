import type { Step } from '../basics/step.ts';

/**
 * Whether a member may be taken down now. `after`: yes, after the steps in `first`. `wait`: not yet, because other
 * members have just started or are in maintenance.
 */
export type DrainAnswer = 'yes' | 'after' | 'wait' | 'no' | 'unknown';

/** The answer for one member, the reasons, and what to do first. */
export type Drain = {
  readonly memberId: string;
  readonly label: string;
  /** The name of its node, where that is known. */
  readonly node?: string | undefined;
  readonly leader: boolean;
  readonly answer: DrainAnswer;
  readonly reasons: readonly string[];
  /** The main reason in a few words. */
  readonly brief: string;
  /** For how long other voters have still to run, where it waits for that. */
  readonly secondsLeft?: number | undefined;
  readonly first: readonly Step[];
  /** Whether the answer can become yes without anybody's help, so that it makes sense to wait. */
  readonly passes: boolean;
};

export type Verdict = Pick<Drain, 'answer' | 'reasons' | 'brief' | 'secondsLeft' | 'first' | 'passes'>;

export const say = (
  answer: DrainAnswer,
  reasons: string | readonly string[],
  first: readonly Step[] = [],
  passes: boolean = false,
): Verdict => ({ answer, reasons: [reasons].flat(), brief: [reasons].flat()[0] ?? '', first, passes });

export const waitAndAsk = 'wait until this is over, then ask again';
