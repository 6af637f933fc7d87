import { formatStep, type Step } from '../../src/model/core/step.ts';

/** The command of a step; undefined for one that is told in words. */
export const commandOf = (step: Step): string | undefined => (typeof step === 'string' ? undefined : step.command);

/** The steps as JSON and the log have them. */
export const textsOf = (steps: readonly Step[] = []): readonly string[] => steps.map(formatStep);
