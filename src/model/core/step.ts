import type { ActionId } from './option-values.ts';

/** One piece of advice: plain text or a command. */
export type Step = string | CommandStep;

export type CommandStep = {
  /** Where or when to run the command: `on cp-1`. If omitted, it runs anywhere. */
  readonly where?: string | undefined;
  /** Whether the command needs a shell on that host. */
  readonly needsShell?: boolean | undefined;
  /** A self-contained shell command. */
  readonly command: string;
  /** A shorter equivalent for a user on the local host. */
  readonly short?: string | undefined;
  /** Whether the short command needs the exports of `etcdoc env`. */
  readonly needsExports?: boolean | undefined;
  readonly remark?: string | undefined;
  /** The etcdoc action that performs this step. */
  readonly action?: SuggestedAction | undefined;
  /** `setup` prepares the shell for the next command, and `manual` is an alternative to the previous step. */
  readonly role?: 'setup' | 'manual' | undefined;
  /** The equivalent commands without etcdoc. */
  readonly byHand?: readonly CommandStep[] | undefined;
};

/**
 * Advice that restarts, replaces or skips a member. It is not a `Step`, so no output accepts it. Unwrap it with
 * `confirmStep`, or directly where etcd itself has logged the reason.
 */
export type DisruptiveStep<T extends Step = Step> = { readonly disruptive: T };

export const disruptive = <T extends Step>(step: T): DisruptiveStep<T> => ({ disruptive: step });

/** A guess keeps only the steps that look or wait. */
export function confirmStep(step: Step | DisruptiveStep, isEstablished: boolean): Step | undefined {
  if (typeof step === 'string' || !('disruptive' in step)) return step;
  return isEstablished ? step.disruptive : undefined;
}

/** An etcdoc action and the id of its target member. */
export type SuggestedAction = { readonly id: ActionId; readonly member?: string | undefined };

/** The result of `condition && value`. */
export type Optional<T> = T | false | undefined;

export const isPresent = <T>(value: Optional<T>): value is T => value !== false && value !== undefined;

/** A shell command on a member's host, or at a location in free text such as `from the other members`. */
export const onHost = (host: string | { readonly label: string }, command: string, remark?: string): CommandStep => ({
  where: typeof host === 'string' ? host : `on ${host.label}`,
  needsShell: true,
  command,
  remark,
});

/** Follows an etcd flag in advice that is the same for all distributions. These two rewrite etcd's config file. */
export const inEtcdArg = '(in etcd-arg on RKE2 and K3s)';

/** Accompanies advice to change a CA. At startup, these two compare their CA files with the copies in etcd. */
export const rotateCaAdvice =
  'On RKE2 and K3s, change a CA only with certificate rotate-ca: they do not start with an edited CA file';

export const addRemark = (step: CommandStep, remark: string): CommandStep => ({
  ...step,
  remark: step.remark === undefined ? remark : `${step.remark}; ${remark}`,
});

/** Formats a step on one line, for JSON and logs: `on cp-1: iostat -x 1  # await and %util`. */
export function formatStep(step: Step): string {
  if (typeof step === 'string') return step;
  const { where, command, remark } = step;
  return `${where === undefined ? '' : `${where}: `}${command}${remark ? `  # ${formatComment(remark)}` : ''}`;
}

/**
 * Makes a remark harmless in a shell that does not treat `#` as a comment, such as an interactive zsh. Nothing in the
 * result can start another command, redirect output or leave a quote open. Remarks can contain member names.
 */
export function formatComment(remark: string): string {
  const text = remark
    .replace(/\s*[;(]\s*/g, ', ')
    .replace(/[)`$|&<>!\n]|\\(?![a-z])/g, '')
    .replace(/^, /, '');
  const quotes = text.match(/['"]/g) ?? [];
  const isBalanced = quotes.length % 2 === 0 && new Set(quotes).size <= 1;
  return isBalanced ? text : text.replace(/['"]/g, '');
}

/** Inserts the manual equivalent after each step that uses etcdoc. */
export const addManualSteps = (steps: readonly Step[]): readonly Step[] =>
  steps.flatMap((step) => [step, ...(typeof step === 'string' ? [] : (step.byHand ?? []).map(markAsManual))]);

const markAsManual = (step: CommandStep): CommandStep => ({ ...prefixStep('by hand', step, ', '), role: 'manual' });

/** Puts text in front of the step's `where`. */
export const prefixStep = (prefix: string, step: CommandStep, separator = ': '): CommandStep => ({
  ...step,
  where: step.where === undefined ? prefix : prefix + separator + step.where,
});

/** Switches to the short command, which is for the local host and can rely on `etcdoc env`. */
export const toShortStep = (step: Step): Step =>
  typeof step === 'string' ? step : { ...step, command: step.short ?? step.command };

export const findSuggestedAction = (steps: readonly Step[]): SuggestedAction | undefined =>
  steps.flatMap((step) => (typeof step === 'string' ? [] : (step.action ?? [])))[0];

/** Transforms the prose of a step, and optionally its commands. */
export function mapStep(
  step: Step,
  mapText: (text: string) => string,
  mapCommand: (text: string) => string = (text) => text,
): Step {
  if (typeof step === 'string') return mapText(step);
  const { where, remark, short } = step;
  return {
    ...step,
    where: where === undefined ? undefined : mapText(where),
    command: mapCommand(step.command),
    short: short === undefined ? undefined : mapCommand(short),
    remark: remark === undefined ? undefined : mapText(remark),
  };
}
