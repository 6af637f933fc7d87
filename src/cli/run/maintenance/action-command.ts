import type { Connection } from '../../../etcd/transport/connection.ts';
import {
  type ActionEvent,
  type ActionResult,
  hasStepLines,
  type MemberStates,
} from '../../../model/actions/outcome.ts';
import type { ActionPlan, NoPlan } from '../../../model/actions/plan.ts';
import type { ActionId } from '../../../model/core/option-values.ts';
import { shortenNamesInResult } from '../../../model/view/short-names.ts';
import type { ClusterView } from '../../../model/view/view.ts';
import { cleanLines, type PrintableText } from '../../../text/clean.ts';
import type { ActionOptions } from '../../../tools/actions/action-context.ts';
import { checkMemberHealth } from '../../../tools/actions/member-queries.ts';
import {
  type ActionStatus,
  formatActionJson,
  formatActionResult,
  formatBriefResult,
  formatGateLines,
  formatMemberHealth,
  formatNoPlan,
  formatPlan,
  formatRunLine,
  formatStepOutcome,
  formatWaitingLine,
} from '../../../tools/actions/report/action-report.ts';
import { type MakePlan, prepareAction } from '../../../tools/actions/run-action.ts';
import { asBoolean } from '../../options/parsers.ts';
import type { ActionFlags } from '../../options/shared-flags.ts';
import { canPrompt, createTerminalPrompt, isAttended } from '../../process/prompt.ts';
import { runUntilSignal } from '../../process/signals.ts';
import { print } from '../../process/standard-output.ts';
import { openProgress } from '../progress.ts';

type ActionCommand = {
  readonly action: ActionId;
  readonly connection: Connection;
  readonly makePlan: MakePlan;
  readonly options?: ActionOptions | undefined;
  /** Whether the action runs without `--yes` if there is no terminal. */
  readonly runsUnattended?: boolean | undefined;
  /** If stdout carries data, all text goes to stderr. */
  readonly isStdoutData?: boolean | undefined;
  /** Prints the plan only before a question, and of a successful run only its waits and its result. */
  readonly isBrief?: boolean | undefined;
  readonly reportsMembers?: boolean | undefined;
  readonly getNote?: ((result: ActionResult) => string | undefined) | undefined;
};

const exitCodes: Readonly<Record<ActionStatus, number>> = {
  done: 0,
  nothing: 0,
  planned: 0,
  failed: 1,
  stopped: 1,
  cancelled: 1,
  refused: 1,
  declined: 1,
  unknown: 3,
};

/** Plans, shows, confirms and runs an action. Every command that changes a cluster uses this. */
export function runActionCommand(flags: ActionFlags, command: ActionCommand): Promise<number> {
  const output = createOutput(flags, command);
  const run = async (cancelled: AbortSignal, getSignalCode: () => number | undefined) => {
    const members: CollectedStates | undefined = command.reportsMembers ? {} : undefined;
    const { status, planned, result } = await planAndRun({ flags, command, output, members, cancelled });
    const note = result && command.getNote?.(result);
    if (result) await printResult(output.shorten(result), note, command, output);
    const exitCode = status === 'cancelled' ? (getSignalCode() ?? exitCodes[status]) : exitCodes[status];
    const { action } = command;
    if (flags.output === 'json')
      await output.write(
        formatActionJson({ action, at: Date.now(), status, exitCode, planned, result, members, note }),
      );
    return exitCode;
  };
  return runUntilSignal(run, { keepExitCode: true });
}

async function printResult(
  result: ActionResult,
  note: string | undefined,
  { isBrief }: ActionCommand,
  output: RunContext['output'],
) {
  if (isBrief && result.status === 'done') return output.writeText(formatBriefResult(result));
  for (const line of formatGateLines(result, output.getTimestamp())) await output.writeText(line);
  if (result.state) await output.writeText(formatRunLine('after', result.state, output.getTimestamp()));
  if (note !== undefined) await output.writeText(formatRunLine('note', note, output.getTimestamp()));
  return output.writeText(formatActionResult(result));
}

type CollectedStates = { -readonly [When in keyof MemberStates]: MemberStates[When] };
type RunOutcome = {
  readonly status: ActionStatus;
  readonly planned: ActionPlan | NoPlan;
  readonly result?: ActionResult;
};

type RunContext = {
  readonly flags: ActionFlags;
  readonly command: ActionCommand;
  readonly output: ReturnType<typeof createOutput>;
  readonly members: CollectedStates | undefined;
  readonly cancelled: AbortSignal;
};

async function planAndRun(context: RunContext): Promise<RunOutcome> {
  const { flags, command, output, cancelled } = context;
  const failBeforeRun = (error: unknown): never => {
    if (cancelled.aborted) process.stderr.write(cleanLines('\nNothing was changed.\n'));
    throw error;
  };
  output.progress.show('checking the cluster');
  const makePlan: MakePlan = (view, disk) => {
    output.setMembers(view);
    return command.makePlan(view, disk);
  };
  const preparing = prepareAction(makePlan, command.connection, cancelled, command.options);
  const prepared = await preparing.finally(output.progress.clear).catch(failBeforeRun);
  if (!('plan' in prepared)) {
    await output.writeText(formatNoPlan(command.action, output.shorten(prepared)));
    return { status: prepared.kind, planned: prepared };
  }
  const { plan } = prepared;
  const needsAnswer = flags.yes !== true && plan.confirm !== undefined;
  if (!command.isBrief || needsAnswer || isDryRun(flags)) await output.writeText(formatPlan(output.shorten(plan)));
  if (isDryRun(flags)) {
    await reportMembers('before', context);
    await output.writeText(cleanLines('Nothing was changed (--dry-run).\n'));
    return { status: 'planned', planned: plan };
  }
  if (flags.output === 'json' && needsAnswer && canPrompt()) process.stderr.write(formatPlan(plan));
  const skipsPrompt = (command.runsUnattended && !isAttended()) || (command.isBrief && flags.yes === true);
  const subject = { command: command.action, isPlanShown: flags.output === 'text' };
  const prompt = skipsPrompt ? async () => true : createTerminalPrompt(subject, flags.yes === true, cancelled);
  const run = await prepared.confirm(prompt).catch(failBeforeRun);
  if (run === undefined) {
    await output.writeText(cleanLines('Nothing was changed.\n'));
    return { status: 'declined', planned: plan };
  }
  await reportMembers('before', context);
  const result = await printEvents(run(cancelled), plan, context).finally(output.progress.clear);
  await reportMembers('after', context);
  return { status: result.status, planned: plan, result };
}

async function printEvents(
  events: AsyncIterable<ActionEvent>,
  plan: ActionPlan,
  { command, output }: RunContext,
): Promise<ActionResult> {
  let result: ActionResult | undefined;
  let lastWait: string | undefined;
  for await (const event of events) {
    if (event.kind === 'progress') output.progress.show(output.shorten(event.text));
    else output.progress.clear();
    const waitsFor = event.kind === 'progress' ? event.blockedBy : undefined;
    if (waitsFor !== undefined && waitsFor !== lastWait && !output.isTerminal)
      await output.writeText(formatWaitingLine(output.shorten(waitsFor), Date.now()));
    lastWait = waitsFor ?? lastWait;
    if (event.kind === 'step' && hasStepLines(plan) && !command.isBrief)
      await output.writeText(formatStepOutcome(output.shorten(event.outcome), output.getTimestamp()));
    if (event.kind === 'result') result = event.result;
  }
  if (result === undefined) throw new Error('the run returned no result');
  return result;
}

async function reportMembers(when: keyof MemberStates, { command, output, members, cancelled }: RunContext) {
  if (members === undefined) return;
  output.progress.show('checking the members');
  members[when] = await checkMemberHealth(command.connection, cancelled).finally(output.progress.clear);
  for (const state of members[when] ?? [])
    await output.writeText(formatRunLine(when, output.shorten(formatMemberHealth(state)), output.getTimestamp()));
}

function createOutput(flags: ActionFlags, { isStdoutData }: ActionCommand) {
  const isTerminal = (isStdoutData ? process.stderr : process.stdout).isTTY;
  const write = async (text: PrintableText) => (isStdoutData ? process.stderr.write(text) : print(text));
  let known: ClusterView | undefined;
  return {
    isTerminal,
    setMembers(view: ClusterView): void {
      known = view;
    },
    shorten: <T>(result: T): T => shortenNamesInResult(result, known),
    progress: openProgress(),
    write,
    /** Does nothing with `-o json`. */
    writeText: async (text: PrintableText) => flags.output === 'text' && write(text),
    getTimestamp: () => (isTerminal ? undefined : Date.now()),
  };
}

const isDryRun = ({ dryRun = false }: ActionFlags): boolean => asBoolean('--dry-run')(String(dryRun));
