import type { ActionId } from './action-id.ts';

/** One thing to do: in words, or a command. */
export type Step = string | CommandStep;

export type CommandStep = {
  /** Where the command runs: `on cp-1`. Anywhere unless given. */
  readonly where?: string | undefined;
  /** Whether it needs a shell there. */
  readonly needsShell?: boolean | undefined;
  /** What a shell runs. It needs nothing but what it names. */
  readonly command: string;
  /** The same for who is on this host, where that is shorter. */
  readonly short?: string | undefined;
  /** Whether the short command needs the exports of `etcdoc env`. */
  readonly needsExports?: boolean | undefined;
  readonly remark?: string | undefined;
  /** The action of etcdoc that does it. */
  readonly action?: OwnAction | undefined;
  /** How it is done without etcdoc. */
  readonly byHand?: readonly CommandStep[] | undefined;
};

/** An action of etcdoc, and the id of the member that it is about. */
export type OwnAction = { readonly id: ActionId; readonly member?: string | undefined };

/** A step or text that stands behind a condition: `false` or undefined is none. */
export type Optional<T> = T | false | undefined;

export const isGiven = <T>(one: Optional<T>): one is T => one !== false && one !== undefined;

/** A command in a shell on the host of a member, or on several, which are named in words: `from the other members`. */
export const onHost = (host: string | { readonly label: string }, command: string, remark?: string): CommandStep => ({
  where: typeof host === 'string' ? host : `on ${host.label}`,
  needsShell: true,
  command,
  remark,
});

/** A command with one more remark behind it. */
export const remarked = (step: CommandStep, remark: string): CommandStep => ({
  ...step,
  remark: step.remark === undefined ? remark : `${step.remark}; ${remark}`,
});

/** A step in one line, as JSON and the log have it: `on cp-1: iostat -x 1 (await and %util)`. */
export function stepText(step: Step): string {
  if (typeof step === 'string') return step;
  const { where, command, remark } = step;
  return `${where === undefined ? '' : `${where}: `}${command}${remark === undefined ? '' : ` (${remark})`}`;
}

/** All that can be done: behind each step of etcdoc its way by hand. */
export const withWaysByHand = (steps: readonly Step[]): readonly Step[] =>
  steps.flatMap((step) => [step, ...(typeof step === 'string' ? [] : (step.byHand ?? []).map(markedByHand))]);

const markedByHand = (step: CommandStep): CommandStep => saidBefore('by hand', step, ', ');

/** A command with words before it, which stand before its place. */
export const saidBefore = (words: string, step: CommandStep, joint = ': '): CommandStep => ({
  ...step,
  where: step.where === undefined ? words : words + joint + step.where,
});

/** The step as it is typed here, after the exports. */
export const shortStep = (step: Step): Step =>
  typeof step === 'string' ? step : { ...step, command: step.short ?? step.command };

/** What etcdoc can do of these steps: the first action among them. */
export const ownActionOf = (steps: readonly Step[]): OwnAction | undefined =>
  steps.flatMap((step) => (typeof step === 'string' ? [] : (step.action ?? [])))[0];

/** A step with its words changed, and its commands, where that is given. */
export function changedStep(
  step: Step,
  words: (text: string) => string,
  command: (text: string) => string = (text) => text,
): Step {
  if (typeof step === 'string') return words(step);
  const { where, remark, short } = step;
  return {
    ...step,
    where: where === undefined ? undefined : words(where),
    command: command(step.command),
    short: short === undefined ? undefined : command(short),
    remark: remark === undefined ? undefined : words(remark),
  };
}
