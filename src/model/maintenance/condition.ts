import type { Caveat, GateResult, Refusal } from '../core/gate-result.ts';
import type { Optional } from '../core/step.ts';
import type { Facts } from '../view/facts.ts';
import type { MemberView } from '../view/view.ts';

/** The member to drain, the other voters, and those of them that the cluster can rely on. */
export type DrainContext = {
  readonly facts: Facts;
  readonly member: MemberView;
  readonly others: readonly MemberView[];
  readonly healthy: readonly MemberView[];
};

/** One condition of the drain gate. The absence of an objection proves nothing, so `prove` needs its own evidence. */
export type ConditionRules = {
  readonly findObjections: (context: DrainContext) => readonly Optional<Caveat | Refusal>[];
  /** Runs if nothing objects. Without evidence, it returns a caveat, or a refusal if the proof is required. */
  readonly prove: (context: DrainContext) => GateResult;
};

/** `subject` completes "... not checked" on line 2. */
export const markUnchecked = (reason: string, subject?: string): Caveat => ({
  id: 'not-checked',
  answer: 'note',
  reason,
  brief: subject,
});

/** Like `markUnchecked`, if nothing was seen. Without `subject`, there is nothing to check or another caveat covers it. */
export const markGap = (reason: string, subject?: string): Caveat => ({
  ...markUnchecked(reason, subject),
  isRoutine: true,
});
