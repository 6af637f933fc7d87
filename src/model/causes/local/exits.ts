import { formatDuration, formatDurationRange, plural } from '../../../util/format.ts';
import { joinFirstFew } from '../../../util/strings.ts';
import { describeProbe, getExitAdvice } from '../../commands/exit-advice.ts';
import { listFaults } from '../../commands/fault-advice.ts';
import { isPresent, type Optional, type Step } from '../../core/step.ts';
import { findOngoingLoop, type LoggedLoop } from '../../history/episodes/crash-loop.ts';
import { hasExitError, type LoggedExit } from '../../sample/log-sample.ts';
import type { SampleError } from '../../sample/sample.ts';
import type { MemberView } from '../../view/view.ts';
import type { CauseContext } from '../cause-definition.ts';
import { suggestOomCheck } from '../host/exhaustion.ts';
import { adviseReplacement } from '../members/join-steps.ts';
import { type LocalEvidence, type LocalReason, listLocalErrors, toLocalHost } from './local-evidence.ts';

/** The exits that etcd's log explains, or that keep happening. */
export const listExits = (context: CauseContext): readonly LocalEvidence[] =>
  describeExits(context, { isStatusOnly: false });

/** The exits of which only the supervisor's status line is known. */
export const listFailedServices = (context: CauseContext): readonly LocalEvidence[] =>
  describeExits(context, { isStatusOnly: true });

/** The restarts by a failed probe, which remain of interest after the member is back. */
export const listProbeRestarts = ({ view, moment }: CauseContext): readonly LocalEvidence[] =>
  (moment.sample.diagnostics?.exits ?? []).flatMap(({ memberId, probe }) => {
    const member = view.members.find(({ id }) => id === memberId);
    return member && probe ? { member, isPast: true, facts: [`it was restarted ${describeProbe(probe)}`] } : [];
  });

function describeExits(
  context: CauseContext,
  { isStatusOnly }: { readonly isStatusOnly: boolean },
): readonly LocalEvidence[] {
  const { view, moment } = context;
  return (moment.sample.diagnostics?.exits ?? []).flatMap((exit) => {
    if ((exit.kind === 'service-failed') !== isStatusOnly) return [];
    const member = view.members.find(({ id }) => id === exit.memberId);
    const loop = findOngoingLoop(exit.history, moment.at);
    const isLooping = loop || (member?.state.kind === 'crash-looping' && (exit.count > 1 || !exit.hasRestarted));
    const isCurrent = isLooping || listLocalErrors(context, member).some((error) => explains(exit, error, moment.at));
    return isCurrent ? describeExit({ context, exit, loop, member }) : [];
  });
}

/** In a fast crash loop, the log often ends in the middle of the next start. */
const nextExitMs = 15_000;

function explains(exit: LoggedExit, error: SampleError | undefined, now: number): boolean {
  if (error === undefined || (exit.hasRestarted && (exit.count < 2 || now > exit.at + nextExitMs))) return false;
  // The process that holds etcd's port can respond in any way.
  return error.code === 'port-closed' || error.kind === 'reset' || exit.kind === 'address-in-use';
}

type ExitContext = {
  readonly context: CauseContext;
  readonly exit: LoggedExit;
  readonly loop: LoggedLoop | undefined;
  readonly member: MemberView | undefined;
};

type Explanation = Pick<LocalEvidence, 'reason' | 'steps'> & { readonly fault?: string | undefined };

function describeExit(exitContext: ExitContext): LocalEvidence {
  const { context, exit, loop, member } = exitContext;
  const age = formatDuration(Math.max(0, context.moment.at - exit.at) / 1000);
  const lengths = loop?.runs.map(({ seconds = 0 }) => seconds) ?? [];
  const ran = Math.max(...lengths) >= 1 ? `, after running for ${formatDurationRange(lengths)}` : '';
  // Only the end of the log is read.
  const exits = exit.count > 1 ? `at least ${exit.count} exits, the last` : 'an exit';
  const flags = exit.unusualFlags ? `; it is started with ${joinFirstFew(exit.unusualFlags, 3)}` : '';
  const fact = `its log shows ${exits} ${age} ago${ran}: ${exit.text}${exit.probe ? `, ${describeProbe(exit.probe)}` : ''}${flags}`;
  // A service that fails has an error, even if no pattern knows its last line.
  const hasError = hasExitError(exit) || (exit.kind === 'service-failed' && exit.probe === undefined);
  const { reason, steps, fault } = hasError ? explainError(exitContext) : explainStop(exitContext);
  if (reason === undefined || loop === undefined) return { member, reason, steps, facts: [fact, fault] };
  const restarts = plural(loop.restarts, '# restart');
  const isInPod = exit.history?.containerRestarts !== undefined;
  const backoff = `its pod is in CrashLoopBackOff after ${restarts}: the kubelet waits longer before each start`;
  const notes = isInPod ? [`CrashLoopBackOff, ${restarts}`, restarts] : [restarts];
  return { member, reason: { ...reason, notes }, steps, facts: [fact, fault, isInPod && backoff] };
}

/** A fault in the files names the file to correct, which etcd's own error rarely does. */
function explainError(exitContext: ExitContext): Explanation {
  const { context, exit, loop } = exitContext;
  const { reason, faultEffect } = getExitAdvice(exit.kind);
  const steps = advise(exit.kind, exitContext);
  const [fault] = faultEffect ? listFaults(context.moment.sample.localNode, faultEffect) : [];
  const prefersFault = fault && exit.subject === undefined && (fault.answer === 'no' || faultEffect !== 'exit');
  return {
    reason: {
      state: exit.count > 1 || loop ? 'keeps exiting' : 'exited',
      text: prefersFault ? fault.brief : (reason?.(exit) ?? omitStructs(exit.text)),
      publicText: prefersFault ? undefined : describePublicly(exit),
    },
    steps: fault ? steps.with(0, fault.remedy) : steps,
    fault: fault?.text,
  };
}

/** Without details, the advice has only its fixed wording. */
function describePublicly({ kind, subject }: LoggedExit): LocalReason['publicText'] {
  const { reason, steps, isSubjectPublic } = getExitAdvice(kind);
  const details = isSubjectPublic ? { subject } : {};
  return { title: reason?.(details) ?? 'etcd exits with an error', step: steps(details).find(isPresent) };
}

/** Go prints whole structs in the middle of an error, which push its cause out of the headline. */
const omitStructs = (text: string): string => text.replace(/ &?\{.*\}(?=: )/, '');

/** An exit without an error of its own needs an explanation only if a probe caused it, or if it repeats. */
function explainStop(exitContext: ExitContext): Explanation {
  const { context, exit, loop, member } = exitContext;
  const { commands } = context;
  const host = toLocalHost(member);
  // One clean stop can have any reason, even after failed checks. The causes advise the start of a listed member.
  if (loop === undefined && (exit.kind === 'stopped' || exit.probe === undefined))
    return { steps: [context.view.clusterId === undefined && commands.startEtcd({ hosts: host.label })] };
  const state = `${loop ? 'keeps being' : 'was'} ${exit.kind === 'stopped' ? 'stopped' : 'killed'}`;
  if (exit.probe !== undefined)
    return {
      reason: {
        state,
        text: exit.probe === 'failed-checks' ? 'its health checks failed first' : 'SIGKILL, without an OOM',
      },
      steps: advise('liveness-probe', exitContext),
    };
  if (exit.kind !== 'stopped')
    return {
      reason: { state: 'keeps restarting', text: 'it logs no error before it exits' },
      steps: [suggestOomCheck(host), commands.logs(host)],
    };
  const steps =
    exit.history?.containerRestarts === undefined
      ? ['Find what stops it, such as a timer, a health check or configuration management', commands.logs(host)]
      : advise('stopped-by-kubelet', exitContext);
  return { reason: { state, text: 'SIGTERM, without an error of its own' }, steps };
}

const restartAdvice = 'After the fix, restart etcd unless it restarts automatically';

function advise(id: string, { context, exit, member }: ExitContext): readonly Optional<Step>[] {
  const { view, commands } = context;
  const host = toLocalHost(member);
  const { steps, coversRestart, faultEffect } = getExitAdvice(id);
  // Only the advice for a logged loss of data uses it.
  const replacement =
    member && adviseReplacement(view, commands, member, 'only if its data is permanently lost').disruptive;
  const isInPod = exit.manifest !== undefined || exit.history?.containerRestarts !== undefined;
  const restart = exit.hitStartLimit
    ? getExitAdvice('start-limit').steps({})
    : [!coversRestart && ((faultEffect === 'exit' && commands.applySettings(host)) || (!isInPod && restartAdvice))];
  const { configFile, flagsLocation } = commands;
  const { configured } = context.moment.sample.localNode ?? {};
  return [
    ...steps({ ...exit, host, replacement, configured, configFile, flagsLocation }),
    ...restart,
    commands.logs(host),
  ];
}
