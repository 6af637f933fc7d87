import { insertExportsStep } from '../../model/commands/etcdctl.ts';
import { numberSteps, type StepPart } from '../../model/core/number-steps.ts';
import { formatStep, mapStep, prefixStep, type Step, toShortStep } from '../../model/core/step.ts';
import type { Diagnosis } from '../../model/summary/diagnosis.ts';
import { clean } from '../../text/clean.ts';
import { wrapStepParts, wrapSteps } from '../text-layout.ts';

/** The steps for the main problem as one list. */
export type NumberedAdvice = {
  readonly steps: readonly Step[];
  /** One for each of `steps`. Several can share a number. */
  readonly parts: readonly StepPart[];
  /** The last number of the immediate steps, and of all steps. */
  readonly lastImmediate: number;
  readonly last: number;
};

export function numberAdvice({ do: advice, exports, next = [] }: Diagnosis): NumberedAdvice {
  const immediate = insertExportsStep(advice, exports).steps.map(toShortStep);
  const known = new Set(advice.map(formatStep));
  const further = next.filter((step) => !known.has(formatStep(step)) && !isManual(step));
  const steps = [...immediate, ...further];
  const parts = numberSteps(steps.map((step) => mapStep(step, clean, clean)));
  return { steps, parts, lastImmediate: parts[immediate.length - 1]?.number ?? 0, last: parts.at(-1)?.number ?? 0 };
}

const isManual = (step: Step): boolean => typeof step === 'object' && step.role === 'manual';

/** Wraps the steps up to the number `last`. */
export const wrapAdvice = ({ parts }: NumberedAdvice, last: number, label: string): string =>
  wrapStepParts(
    parts.filter(({ number }) => number <= last),
    label,
  );

/** Wraps the equivalents without etcdoc, each with the number of the step that it replaces. */
export function wrapManualAdvice({ steps, parts, last }: NumberedAdvice, label: string): string {
  const manual = steps.flatMap((step, index) => {
    if (typeof step === 'string') return [];
    const heading = last === 1 ? 'by hand' : `step ${parts[index]?.number} by hand`;
    return (step.byHand ?? []).map((other): Step => ({ ...prefixStep(heading, other, ', '), role: 'manual' }));
  });
  return wrapSteps(manual, label);
}
