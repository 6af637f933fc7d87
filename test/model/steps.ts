import { formatStep, type Step } from '../../src/model/core/step.ts';

/** Returns the command of a step, or undefined for a step that is only text. */
export const getCommand = (step: Step): string | undefined => (typeof step === 'string' ? undefined : step.command);

/** Formats steps as they appear in JSON output and in the log. */
export const toStepTexts = (steps: readonly Step[] = []): readonly string[] => steps.map(formatStep);
