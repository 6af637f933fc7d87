import type { Step } from '../core/step.ts';

/** One reason why a gate refuses maintenance. A gate is open only if it has none. */
export type Refusal<Id extends string = string> = {
  /** Identifies the reason across polls, even if numbers in the text change. */
  readonly id: Id;
  /** `wait`: other members have just started or are in maintenance. `unknown`: something could not be checked. */
  readonly answer: 'no' | 'wait' | 'unknown';
  readonly reason: string;
  /** The reason in a few words. */
  readonly brief?: string | undefined;
  readonly remedy: Step;
  /** The reason can clear without intervention, so waiting is worthwhile. */
  readonly isTransient: boolean;
  /** The refusal does not apply to the maintenance of this member itself. */
  readonly exemptId?: string | undefined;
  readonly secondsLeft?: number | undefined;
  /** If too few healthy voters would remain: how far the worst one exceeds its threshold. */
  readonly excess?: number | undefined;
};

export const refusals = { no, wait, unknown, pending };

function no<Id extends string>(id: Id, reason: string, remedy: Step, isTransient = false): Refusal<Id> {
  return { id, answer: 'no', reason, remedy, isTransient };
}

function wait<Id extends string>(id: Id, reason: string, remedy: Step): Refusal<Id> {
  return { id, answer: 'wait', reason, remedy, isTransient: true };
}

function unknown<Id extends string>(id: Id, reason: string, remedy: Step, isTransient = false): Refusal<Id> {
  return { id, answer: 'unknown', reason, remedy, isTransient };
}

/** An unknown that the next samples are likely to resolve. */
function pending<Id extends string>(id: Id, reason: string): Refusal<Id> {
  return unknown(id, reason, 'try again in a few seconds', true);
}
