import { capitalize } from '../../util/strings.ts';
import { type CommandStep, formatComment, type Step } from './step.ts';

/** A sentence or one command of a numbered step. */
export type StepPart = {
  /** The number of the step, from 1. */
  readonly number: number;
  /** `2. ` for the first part of a step, and blanks for the others. Empty if there is only one step. */
  readonly label: string;
  /** The sentence, or the line above the command. Empty if the command continues the previous part. */
  readonly text: string;
  readonly command?: string | undefined;
  /** The text that follows `#`. */
  readonly comment?: string | undefined;
  /** Whether the command only prepares the shell for the next one. */
  readonly isSetup?: boolean | undefined;
};

/**
 * Numbers steps for every output that people read. Consecutive commands for the same place share a number, and so do a
 * command, its setup and its manual equivalent. `actionKey` is the key that performs a step on the screen.
 */
export function numberSteps(steps: readonly Step[], actionKey?: string): StepPart[] {
  let number = 0;
  const parts = steps.map((step, index): Omit<StepPart, 'label'> => {
    if (typeof step === 'string') return { number: ++number, text: step };
    const { command, remark, role } = step;
    const part = { command, comment: remark && formatComment(remark), isSetup: role === 'setup' };
    if (continuesPrevious(steps, index)) return { ...part, number, text: '' };
    if (role !== 'manual' || number === 0) number += 1;
    return { ...part, number, text: formatHeading(findMainCommand(steps, index) ?? step, actionKey) };
  });
  const width = number > 1 ? `${number}. `.length : 0;
  return parts.map((part, index) => {
    const isNumbered = number > 1 && part.number !== parts[index - 1]?.number;
    return { ...part, label: (isNumbered ? `${part.number}.` : '').padEnd(width) };
  });
}

function continuesPrevious(steps: readonly Step[], index: number): boolean {
  const [previous, step] = [steps[index - 1], findMainCommand(steps, index)];
  if (typeof previous !== 'object' || step === undefined) return false;
  if (previous.role === 'setup') return true;
  if (previous.where !== step.where || previous.role !== step.role) return false;
  // It must be clear which command a key performs.
  return previous.action === undefined && step.action === undefined;
}

/** Skips a setup command, which runs wherever the next command does. */
function findMainCommand(steps: readonly Step[], index: number): CommandStep | undefined {
  const step = steps[index];
  if (typeof step !== 'object') return undefined;
  return step.role === 'setup' ? findMainCommand(steps, index + 1) : step;
}

function formatHeading({ where = 'run', role, action }: CommandStep, actionKey: string | undefined): string {
  if (role === 'manual') return `Or ${where}:`;
  const key = action === undefined || actionKey === undefined ? '' : `, or press ${actionKey}`;
  // A heading can also start with the name of a file or a program.
  const startsWithWord = /^(?!etcd)[a-z]+(?:[ ,]|$)/.test(where);
  return `${startsWithWord ? capitalize(where) : where}${key}:`;
}
