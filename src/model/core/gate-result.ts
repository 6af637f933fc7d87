import type { CheckId } from './check-id.ts';
import type { IgnorableReason } from './option-values.ts';
import type { Step } from './step.ts';

/** What one rule of a gate has found. Only a proof or a note lets the gate open. */
export type GateResult = Proof | Caveat | Refusal;

export const conditionStatuses = ['proven', 'refused', 'not-checked'] as const;
export type ConditionStatus = (typeof conditionStatuses)[number];

export const resultStatuses = {
  yes: 'proven',
  note: 'not-checked',
  unknown: 'not-checked',
  wait: 'refused',
  no: 'refused',
} as const satisfies Readonly<Record<GateResult['answer'], ConditionStatus>>;

/** The evidence that a condition holds. */
type Proof = {
  readonly answer: 'yes';
  readonly reason: string;
  /** Only JSON shows it, to keep the list of proofs short. */
  readonly isRoutine?: boolean | undefined;
};

/** Something that was not checked, or that the operator has to know. It does not close the gate. */
export type Caveat = {
  readonly id: string;
  readonly answer: 'note';
  readonly reason: string;
  /** Completes "... not checked". */
  readonly brief?: string | undefined;
  /** Nothing was seen, so a short yes omits the reason. */
  readonly isRoutine?: boolean | undefined;
  /** The reason as the list of conditions shows it, where a label already names the subject. */
  readonly listed?: string | undefined;
  readonly remedy?: Step | undefined;
  readonly warning?: RestartWarning | undefined;
};

/** One reason why a gate refuses maintenance. */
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
  /** The value of `--ignore` that lifts the refusal, if that is not the id of its condition. */
  readonly ignoredAs?: IgnorableReason | undefined;
  /** The refusal does not apply to the maintenance of this member itself. */
  readonly exemptId?: string | undefined;
  readonly secondsLeft?: number | undefined;
  /** If too few healthy voters would remain: how far the worst one exceeds its threshold. */
  readonly excess?: number | undefined;
  readonly warning?: RestartWarning | undefined;
};

/** Set if a check also reports the reason while nobody asks a gate. */
type RestartWarning = {
  readonly check: CheckId;
  /** Replaces the reason in a headline. */
  readonly shortReason?: string | undefined;
  readonly effect?: string | undefined;
  readonly evidence?: string | undefined;
  readonly losesData?: boolean | undefined;
};

type RefusalOptions = Partial<Pick<Refusal, 'isTransient'>>;

export const closesGate = (result: GateResult): result is Refusal =>
  result.answer !== 'yes' && result.answer !== 'note';

export const gateResults = { proof, routineProof, note, no, wait, unknown, pending };

function proof(reason: string): Proof {
  return { answer: 'yes', reason };
}

function routineProof(reason: string): Proof {
  return { answer: 'yes', reason, isRoutine: true };
}

function note(id: string, reason: string, remedy?: Step): Caveat {
  return { id, answer: 'note', reason, remedy };
}

function no<Id extends string>(
  id: Id,
  reason: string,
  remedy: Step,
  { isTransient = false }: RefusalOptions = {},
): Refusal<Id> {
  return { id, answer: 'no', reason, remedy, isTransient };
}

function wait<Id extends string>(id: Id, reason: string, remedy: Step): Refusal<Id> {
  return { id, answer: 'wait', reason, remedy, isTransient: true };
}

function unknown<Id extends string>(
  id: Id,
  reason: string,
  remedy: Step,
  { isTransient = false }: RefusalOptions = {},
): Refusal<Id> {
  return { id, answer: 'unknown', reason, remedy, isTransient };
}

/** An unknown that the next samples are likely to resolve. */
function pending<Id extends string>(id: Id, reason: string): Refusal<Id> {
  return unknown(id, reason, 'try again in a few seconds', { isTransient: true });
}
