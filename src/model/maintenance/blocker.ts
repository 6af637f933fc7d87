import type { Step } from '../basics/step.ts';

/** One reason why a member cannot be taken down now. */
export type Blocker = {
  /** Stays the same while the reason does, even if numbers in the text change. */
  readonly id: string;
  /** `wait`: other members have just started or are in maintenance. */
  readonly answer: 'no' | 'wait' | 'unknown';
  readonly reason: string;
  /** The reason in a few words. */
  readonly brief?: string | undefined;
  readonly remedy: Step;
  /** It can end without anyone's help, so waiting is worthwhile. */
  readonly isTransient: boolean;
  readonly secondsLeft?: number | undefined;
};

export const no = (id: string, reason: string, remedy: Step, isTransient = false): Blocker => ({
  id,
  answer: 'no',
  reason,
  remedy,
  isTransient,
});

export const wait = (id: string, reason: string, remedy: Step): Blocker => ({
  id,
  answer: 'wait',
  reason,
  remedy,
  isTransient: true,
});

export const unknown = (id: string, reason: string, remedy: Step, isTransient = false): Blocker => ({
  id,
  answer: 'unknown',
  reason,
  remedy,
  isTransient,
});
