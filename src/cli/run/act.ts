import type { ActionOptions } from '../../actions/action-context.ts';
import { memberStates } from '../../actions/member-states.ts';
import { type MakePlan, prepareAction } from '../../actions/prepare-action.ts';
import type { Connection } from '../../collector/wire/connection.ts';
import type { MemberStates } from '../../model/actions/member-health.ts';
import type { ActionResult } from '../../model/actions/outcome.ts';
import type { ActionPlan, NoPlan } from '../../model/actions/plan.ts';
import type { ActionId } from '../../model/basics/action-id.ts';
import type { Ask } from '../../model/basics/consent.ts';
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

type Wanted = {
  readonly action: ActionId;
  readonly connection: Connection;
  readonly makePlan: MakePlan;
  readonly options?: ActionOptions | undefined;
  /** Where nobody can be asked: whether the command itself is enough, or --yes is wanted. */
  readonly withoutTerminal: 'runs' | 'wants --yes';
  /** Whether standard output is for data: then all text goes to stderr. */
  readonly outputIsData?: boolean | undefined;
  /** Whether the state of each member is told before the run and after it. */
  readonly tellsMembers?: boolean | undefined;
  /** What else has to be said of how the run ended. */
  readonly noteOn?: ((result: ActionResult) => string | undefined) | undefined;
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

/** ★ The way of every command that changes a cluster: plan, show, ask, run. Gives the exit code. */
export function act(
  flags: ActionFlags,
  { action, connection, makePlan, options, withoutTerminal, outputIsData = false, tellsMembers, noteOn }: Wanted,
): Promise<number> {
  const isText = flags.output === 'text';
  const say = async (text: PrintableText): Promise<void> => {
    if (outputIsData) process.stderr.write(text);
    else await print(text);
  };
  const isOnTerminal = (outputIsData ? process.stderr : process.stdout).isTTY;
  const progress = openProgress();
  const now = () => (isOnTerminal ? undefined : Date.now());
  const run = async (cancelled: AbortSignal, codeOfSignal: () => number | undefined) => {
    let members: MemberStates | undefined = tellsMembers ? {} : undefined;
    const tellMembers = async (when: keyof MemberStates) => {
      if (members === undefined) return;
      progress.show('checking the members');
      const states = await memberStates(connection, cancelled).finally(progress.clear);
      members = { ...members, [when]: states };
      if (isText) for (const state of states ?? []) await say(runLine(when, memberStateText(state), now()));
    };
    const end = async (how: ActionEnd, planned: ActionPlan | NoPlan, result?: ActionResult) => {
      const exitCode = how === 'cancelled' ? (codeOfSignal() ?? exitCodes[how]) : exitCodes[how];
      const note = result && noteOn?.(result);
      if (!isText) await say(actionJson({ action, at: Date.now(), how, exitCode, planned, result, members, note }));
      return exitCode;
    };
    /** Whoever ends it before the run is told that nothing has happened. */
    const beforeRun = async <T>(work: Promise<T>): Promise<T> => {
      try {
        return await work;
      } catch (error) {
        if (cancelled.aborted) process.stderr.write(cleanLines('\nNothing was changed.\n'));
        throw error;
      }
    };
    progress.show('checking the cluster');
    const preparing = prepareAction(makePlan, connection, cancelled, options).finally(progress.clear);
    const prepared = await beforeRun(preparing);
    if (!('plan' in prepared)) {
      if (isText) await say(noPlanText(action, prepared));
      return end(prepared.kind, prepared);
    }
    const { plan } = prepared;
    if (isText) await say(planText(plan));
    else if (!isDryRun(flags) && flags.yes !== true && plan.confirm !== undefined && canAsk())
      process.stderr.write(planText(plan));
    if (isDryRun(flags)) {
      await tellMembers('before');
      if (isText) await say(cleanLines('Nothing was changed (--dry-run).\n'));
      return end('planned', plan);
    }
    const byCommand: Ask = async () => true;
    const ask = withoutTerminal === 'runs' && !isAttended() ? byCommand : askOnTerminal(flags.yes === true, cancelled);
    const agreed = await beforeRun(prepared.agree(ask));
    if (agreed === undefined) {
      if (isText) await say(cleanLines('Nothing was changed.\n'));
      return end('declined', plan);
    }
    await tellMembers('before');
    let result: ActionResult | undefined;
    let waited: string | undefined;
    try {
      for await (const event of agreed(cancelled)) {
        if (event.kind === 'progress') progress.show(event.text);
        else progress.clear();
        const waitsFor = event.kind === 'progress' ? event.waitsFor : undefined;
        if (waitsFor !== undefined && waitsFor !== waited && isText && !isOnTerminal)
          await say(waitingText(waitsFor, Date.now()));
        waited = waitsFor ?? waited;
        if (event.kind === 'step' && isText) await say(outcomeText(event.outcome, now()));
        if (event.kind === 'result') result = event.result;
      }
    } finally {
      progress.clear();
    }
    if (result === undefined) throw new Error('the run returned no result');
    await tellMembers('after');
    const note = noteOn?.(result);
    if (isText && note !== undefined) await say(runLine('note', note, now()));
    if (isText) await say(resultText(result));
    return end(result.how, plan, result);
  };
  return untilSignal(run, { keepsCode: true });
}

const isDryRun = ({ dryRun = false }: ActionFlags): boolean => onOrOff('--dry-run')(String(dryRun));
