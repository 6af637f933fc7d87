import type { ActionOptions } from '../../actions/action-context.ts';
import { memberStates } from '../../actions/member-states.ts';
import { type MakePlan, prepareAction } from '../../actions/prepare-action.ts';
import type { Connection } from '../../collector/wire/connection.ts';
import type { MemberStates } from '../../model/actions/member-health.ts';
import type { ActionEvent, ActionResult } from '../../model/actions/outcome.ts';
import type { ActionPlan, NoPlan } from '../../model/actions/plan.ts';
import type { ActionId } from '../../model/basics/action-id.ts';
import {
  type ActionEnd,
  actionJson,
  noPlanText,
  outcomeText,
  planText,
  resultText,
  runLine,
  waitingText,
} from '../../report/action-report.ts';
import { memberStateText } from '../../report/member-states.ts';
import { cleanLines, type PrintableText } from '../../text/clean.ts';
import type { ActionFlags } from '../options/connection-flags.ts';
import { onOrOff } from '../options/parsers.ts';
import { askOnTerminal, canAsk, isAttended } from '../process/ask.ts';
import { untilSignal } from '../process/signals.ts';
import { print } from '../process/standard-output.ts';
import { openProgress } from './progress.ts';

type ActionCommand = {
  readonly action: ActionId;
  readonly connection: Connection;
  readonly makePlan: MakePlan;
  readonly options?: ActionOptions | undefined;
  readonly withoutTerminal: 'runs' | 'needs-yes';
  /** If stdout carries data, all text goes to stderr. */
  readonly outputIsData?: boolean | undefined;
  readonly reportsMembers?: boolean | undefined;
  readonly getNote?: ((result: ActionResult) => string | undefined) | undefined;
};

const exitCodes: Readonly<Record<ActionEnd, number>> = {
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
export function act(flags: ActionFlags, command: ActionCommand): Promise<number> {
  const output = createOutput(flags, command);
  const run = async (cancelled: AbortSignal, getSignalCode: () => number | undefined) => {
    const members: CollectedStates | undefined = command.reportsMembers ? {} : undefined;
    const { how, planned, result } = await planAndRun({ flags, command, output, members, cancelled });
    const note = result && command.getNote?.(result);
    if (note !== undefined) await output.writeText(runLine('note', note, output.getTimestamp()));
    if (result) await output.writeText(resultText(result));
    const exitCode = how === 'cancelled' ? (getSignalCode() ?? exitCodes[how]) : exitCodes[how];
    const { action } = command;
    if (flags.output === 'json')
      await output.write(actionJson({ action, at: Date.now(), how, exitCode, planned, result, members, note }));
    return exitCode;
  };
  return untilSignal(run, { keepsCode: true });
}

type CollectedStates = { -readonly [When in keyof MemberStates]: MemberStates[When] };
type RunOutcome = { readonly how: ActionEnd; readonly planned: ActionPlan | NoPlan; readonly result?: ActionResult };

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
  const preparing = prepareAction(command.makePlan, command.connection, cancelled, command.options);
  const prepared = await preparing.finally(output.progress.clear).catch(failBeforeRun);
  if (!('plan' in prepared)) {
    await output.writeText(noPlanText(command.action, prepared));
    return { how: prepared.kind, planned: prepared };
  }
  const { plan } = prepared;
  await output.writeText(planText(plan));
  if (isDryRun(flags)) {
    await reportMembers('before', context);
    await output.writeText(cleanLines('Nothing was changed (--dry-run).\n'));
    return { how: 'planned', planned: plan };
  }
  if (flags.output === 'json' && flags.yes !== true && plan.confirm !== undefined && canAsk())
    process.stderr.write(planText(plan));
  const skipsPrompt = command.withoutTerminal === 'runs' && !isAttended();
  const prompt = skipsPrompt ? async () => true : askOnTerminal(flags.yes === true, cancelled);
  const run = await prepared.agree(prompt).catch(failBeforeRun);
  if (run === undefined) {
    await output.writeText(cleanLines('Nothing was changed.\n'));
    return { how: 'declined', planned: plan };
  }
  await reportMembers('before', context);
  const result = await printEvents(run(cancelled), context).finally(output.progress.clear);
  await reportMembers('after', context);
  return { how: result.how, planned: plan, result };
}

async function printEvents(events: AsyncIterable<ActionEvent>, { output }: RunContext): Promise<ActionResult> {
  let result: ActionResult | undefined;
  let lastWait: string | undefined;
  for await (const event of events) {
    if (event.kind === 'progress') output.progress.show(event.text);
    else output.progress.clear();
    const waitsFor = event.kind === 'progress' ? event.waitsFor : undefined;
    if (waitsFor !== undefined && waitsFor !== lastWait && !output.isTerminal)
      await output.writeText(waitingText(waitsFor, Date.now()));
    lastWait = waitsFor ?? lastWait;
    if (event.kind === 'step') await output.writeText(outcomeText(event.outcome, output.getTimestamp()));
    if (event.kind === 'result') result = event.result;
  }
  if (result === undefined) throw new Error('the run returned no result');
  return result;
}

async function reportMembers(when: keyof MemberStates, { command, output, members, cancelled }: RunContext) {
  if (members === undefined) return;
  output.progress.show('checking the members');
  members[when] = await memberStates(command.connection, cancelled).finally(output.progress.clear);
  for (const state of members[when] ?? [])
    await output.writeText(runLine(when, memberStateText(state), output.getTimestamp()));
}

function createOutput(flags: ActionFlags, { outputIsData }: ActionCommand) {
  const isTerminal = (outputIsData ? process.stderr : process.stdout).isTTY;
  const write = async (text: PrintableText) => (outputIsData ? process.stderr.write(text) : print(text));
  return {
    isTerminal,
    progress: openProgress(),
    write,
    /** Does nothing with `-o json`. */
    writeText: async (text: PrintableText) => flags.output === 'text' && write(text),
    getTimestamp: () => (isTerminal ? undefined : Date.now()),
  };
}

const isDryRun = ({ dryRun = false }: ActionFlags): boolean => onOrOff('--dry-run')(String(dryRun));
