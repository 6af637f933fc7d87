import { formatDuration, formatDurationRange, plural } from '../../../util/format.ts';
import { joinFirstFew, quoteShellArg } from '../../../util/strings.ts';
import { hasLastingProcess } from '../../checks/host/local-node.ts';
import type { CommandTarget } from '../../commands/endpoint.ts';
import { describeProbe, getExitAdvice } from '../../commands/exit-advice.ts';
import { localHostLabel } from '../../commands/polled-targets.ts';
import { type Optional, onHost, type Step } from '../../core/step.ts';
import { timings } from '../../core/timings.ts';
import { findOngoingLoop, type LoggedLoop } from '../../history/crash-loop.ts';
import { abbreviatePaths, describeSupervisor, listFaults, type SupervisorSample } from '../../sample/local-node.ts';
import type { LoggedExit } from '../../sample/log-sample.ts';
import { hasExitError } from '../../sample/log-sample.ts';
import type { SampleError } from '../../sample/sample.ts';
import type { MemberView } from '../../view/view.ts';
import { type CauseContext, type CauseDefinition, detail, type PossibleCause } from '../cause-definition.ts';
import { suggestOomCheck } from '../host/exhaustion.ts';
import { adviseReplacement } from './join-steps.ts';

/** The reason why a member is down, according to the local server log. */
export type ExitEvidence = {
  readonly member: MemberView | undefined;
  readonly evidence: string;
  /** Undefined if etcd was stopped or killed once, so that starting it can work. */
  readonly failure?: ExitFailure;
};

type ExitFailure = {
  readonly brief: string;
  readonly reason: string;
  readonly steps: readonly Optional<Step>[];
  /** Notes on a loop that can follow `brief`, the longest first. */
  readonly notes?: readonly string[] | undefined;
  readonly backoff?: string | undefined;
};

/** Explains the exit of one of `members`, or of an unlisted member if empty. A failure outranks a clean stop. */
export function explainExit(context: CauseContext, members: readonly MemberView[]): ExitEvidence | undefined {
  const { view, moment } = context;
  const reports = (moment.sample.diagnostics?.exits ?? []).flatMap((exit) => {
    const member = members.find(({ id }) => id === exit.memberId);
    const isUnlisted = members.length === 0 && !view.members.some(({ id }) => id === exit.memberId);
    if (member === undefined && view.clusterId !== undefined && !isUnlisted) return [];
    const errors = listErrors(context, member);
    const loop = findOngoingLoop(exit.history, moment.at);
    const isLooping = loop || (member?.state.kind === 'crash-looping' && (exit.count > 1 || !exit.hasRestarted));
    if (!isLooping && !errors.some((error) => explainsError(exit, error, moment.at))) return [];
    return describeExit({ context, exit, loop, member, host: member ?? localEtcdHost });
  });
  return reports.find(({ failure }) => failure) ?? explainMissingStart(context, members) ?? reports[0];
}

/** A member that has never joined has no client URL, so only the endpoint from its settings shows its state. */
const listErrors = ({ view }: CauseContext, member: MemberView | undefined) =>
  member?.sample.clientUrls.length
    ? [member.sample.statusError]
    : [member?.sample.statusError, ...view.endpoints.map(({ error }) => error)];

/** If etcd's log explains nothing, the reason can be in what starts etcd, or in the files that it would start from. */
function explainMissingStart(context: CauseContext, members: readonly MemberView[]): ExitEvidence | undefined {
  const { moment, view, commands } = context;
  const { localNode } = moment.sample;
  const member = members.find(({ id }) => id === localNode?.memberId);
  const isClosed = listErrors(context, member).some((error) => error?.code === 'port-closed');
  if (!isClosed || hasLastingProcess(moment) || (!member && view.clusterId !== undefined)) return undefined;
  const name = member?.label ?? 'The local etcd';
  const host = member ?? localEtcdHost;
  const { supervisor } = localNode ?? {};
  if (supervisor && !supervisor.isEtcd && (supervisor.state === 'failing' || supervisor.state === 'stopped')) {
    const unit = quoteShellArg(supervisor.unit);
    const steps = [
      supervisor.state === 'failing'
        ? `Fix that error: etcd starts only once ${unit}.service is running`
        : onHost(host, `systemctl start ${unit} --no-block`),
      onHost(host, `journalctl -u ${unit} -n 50`, 'shows its last lines'),
    ];
    const failure = { brief: `${name} is down`, reason: describeSupervisor(supervisor), steps };
    return { member, evidence: quoteSupervisor(supervisor), failure };
  }
  const [fault] = listFaults(localNode, 'exit', 'tls', 'data');
  if (fault === undefined) return undefined;
  const steps = [fault.remedy, commands.logs(host)];
  return {
    member,
    evidence: fault.text,
    failure: { brief: `${name} is down`, reason: abbreviatePaths(fault.text), steps },
  };
}

export const quoteSupervisor = (supervisor: SupervisorSample): string =>
  `${describeSupervisor(supervisor)}${supervisor.lastError ? `; its last error is: ${supervisor.lastError}` : ''}`;

/** Gives the exit of a local member to every cause about it that names only a state. */
export function withMemberExit(context: CauseContext, { lacksReason }: CauseDefinition, cause: PossibleCause) {
  const member = lacksReason && context.view.members.find(({ id }) => id === cause.about?.id);
  return member ? withExitReason(explainExit(context, [member]), cause) : cause;
}

/** Replaces the headline and the general advice of a cause with the logged reason and its fix. */
export function withExitReason(report: ExitEvidence | undefined, cause: PossibleCause): PossibleCause {
  if (report === undefined) return cause;
  const { failure, evidence } = report;
  if (failure === undefined) return { ...cause, evidence: [...cause.evidence, evidence] };
  return {
    ...cause,
    confidence: 'high',
    isLogged: true,
    headline: formatHeadline(failure),
    brief: `${failure.brief}: ${truncate(failure.reason, maxBriefLength - failure.brief.length)}`,
    evidence: [evidence, failure.backoff, ...cause.evidence.map(detail)],
    against: undefined,
    steps: failure.steps,
  };
}

/** The header of a screen with 120 columns has room for this much. */
const maxHeadlineLength = 82;

function formatHeadline({ brief, reason, notes = [] }: ExitFailure): string {
  const headlines = notes.map((note) => `${brief} (${note}): ${reason}.`);
  return headlines.find(({ length }) => length <= maxHeadlineLength) ?? `${brief}: ${reason}.`;
}

/** Where to run commands for a local etcd that is in no member list. */
const localEtcdHost: CommandTarget = { label: localHostLabel, sample: { endpoint: '' } };

/** Keeps the start of a long reason in the header of a narrow screen. */
const maxBriefLength = 52;

const truncate = (text: string, length: number): string =>
  text.length <= length ? text : `${text.slice(0, Math.max(10, length - 3)).trimEnd()}...`;

/** In a fast crash loop, the log often ends in the middle of the next start. */
const nextExitMs = 15_000;

function explainsError(exit: LoggedExit, error: SampleError | undefined, now: number): boolean {
  if (error === undefined || (exit.hasRestarted && (exit.count < 2 || now > exit.at + nextExitMs))) return false;
  // The process that holds etcd's port can respond in any way.
  return error.code === 'port-closed' || error.kind === 'reset' || exit.kind === 'address-in-use';
}

type ExitContext = {
  readonly context: CauseContext;
  readonly exit: LoggedExit;
  readonly loop: LoggedLoop | undefined;
  readonly member: MemberView | undefined;
  readonly host: CommandTarget;
};

function describeExit(exitContext: ExitContext): ExitEvidence {
  const { context, exit, loop, member } = exitContext;
  const age = formatDuration(Math.max(0, context.moment.at - exit.at) / 1000);
  const lengths = loop?.runs.map(({ seconds = 0 }) => seconds) ?? [];
  const ran = Math.max(...lengths) >= 1 ? `, after running for ${formatDurationRange(lengths)}` : '';
  // Only the end of the log is read.
  const exits = exit.count > 1 ? `at least ${exit.count} exits, the last` : 'an exit';
  const flags = exit.unusualFlags ? `; it is started with ${joinFirstFew(exit.unusualFlags, 3)}` : '';
  const evidence = `its log shows ${exits} ${age} ago${ran}: ${exit.text}${exit.probe ? `, ${describeProbe(exit.probe)}` : ''}${flags}`;
  // A service that fails has an error, even if no pattern knows its last line.
  const hasError = hasExitError(exit) || (exit.kind === 'service-failed' && exit.probe === undefined);
  const failure = hasError ? explainError(exitContext) : explainStop(exitContext);
  if (failure === undefined) return { member, evidence };
  if (loop === undefined) return { member, evidence, failure };
  const restarts = plural(loop.restarts, '# restart');
  if (exit.history?.containerRestarts === undefined)
    return { member, evidence, failure: { ...failure, notes: [restarts] } };
  const backoff = `its pod is in CrashLoopBackOff after ${restarts}: the kubelet waits longer before each start`;
  return { member, evidence, failure: { ...failure, notes: [`CrashLoopBackOff, ${restarts}`, restarts], backoff } };
}

const nameServer = ({ member }: ExitContext): string => member?.label ?? 'The local etcd';

function explainError(exitContext: ExitContext): ExitFailure {
  const { context, exit, loop } = exitContext;
  const brief = `${nameServer(exitContext)} ${exit.count > 1 || loop ? 'keeps exiting' : 'exited'}`;
  const { reason, faultEffect } = getExitAdvice(exit.kind);
  const steps = advise(exit.kind, exitContext);
  const [fault] = faultEffect ? listFaults(context.moment.sample.localNode, faultEffect) : [];
  if (fault === undefined) return { brief, reason: reason?.(exit) ?? omitStructs(exit.text), steps };
  return { brief, reason: abbreviatePaths(fault.text), steps: steps.with(0, fault.remedy) };
}

/** Go prints whole structs in the middle of an error, which push its cause out of the headline. */
const omitStructs = (text: string): string => text.replace(/ &?\{.*\}(?=: )/, '');

/** An exit without an error of its own needs an explanation only if a probe caused it, or if it repeats. */
function explainStop(exitContext: ExitContext): ExitFailure | undefined {
  const { context, exit, loop, host } = exitContext;
  // One clean stop can have any reason, even after failed checks.
  if (loop === undefined && (exit.kind === 'stopped' || exit.probe === undefined)) return undefined;
  const brief = `${nameServer(exitContext)} ${loop ? 'keeps being' : 'was'} ${exit.kind === 'stopped' ? 'stopped' : 'killed'}`;
  if (exit.probe !== undefined)
    return { brief, reason: 'it probably fails its liveness probe', steps: advise('liveness-probe', exitContext) };
  if (exit.kind !== 'stopped')
    return {
      brief: `${nameServer(exitContext)} keeps restarting`,
      reason: 'it logs no error before it exits',
      steps: [
        suggestOomCheck(host, 'no error in the log suggests an OOM kill or a failed probe'),
        context.commands.logs(host),
      ],
    };
  const steps =
    exit.history?.containerRestarts === undefined
      ? ['Find what stops it, such as a timer, a health check or configuration management', context.commands.logs(host)]
      : advise('stopped-by-kubelet', exitContext);
  return { brief, reason: 'SIGTERM, without an error of its own', steps };
}

function advise(id: string, { context, exit, member, host }: ExitContext): readonly Optional<Step>[] {
  const { view, commands } = context;
  const { steps, coversRestart } = getExitAdvice(id);
  // Only the advice for a logged loss of data uses it.
  const replacement =
    member && adviseReplacement(view, commands, member, 'only if its data is permanently lost').disruptive;
  const isInPod = exit.manifest !== undefined || exit.history?.containerRestarts !== undefined;
  const restart = exit.hitStartLimit
    ? getExitAdvice('start-limit').steps({})
    : [!coversRestart && !isInPod && 'After the fix, restart etcd unless it restarts automatically'];
  return [...steps({ ...exit, host, replacement, configFile: commands.configFile }), ...restart, commands.logs(host)];
}

/** A start that takes too long looks like a frozen process. Its last log line shows what it waits for. */
export function withUnfinishedStart(
  { moment, view, commands }: CauseContext,
  members: readonly MemberView[],
  cause: PossibleCause,
): PossibleCause {
  const isTimeout = (error: SampleError | undefined) => error?.kind === 'timeout';
  for (const { memberId, at, lastLine, title = lastLine, advice } of moment.sample.diagnostics?.starts ?? []) {
    const member = members.find(({ id }) => id === memberId);
    const isUnlisted = view.clusterId === undefined && view.endpoints.some(({ error }) => isTimeout(error));
    const seconds = (moment.at - at) / 1000;
    if (seconds < timings.startSeconds || !(isUnlisted || isTimeout(member?.sample.statusError))) continue;
    const host = member ?? localEtcdHost;
    const brief = `${member?.label ?? 'The local etcd'} has not finished starting`;
    return {
      ...cause,
      confidence: 'high',
      isLogged: true,
      headline: `${brief}: ${title}.`,
      brief,
      evidence: [`it started ${formatDuration(seconds)} ago, and its log ends with: ${lastLine}`],
      against: undefined,
      steps: [
        advice,
        onHost(host, 'ps -o pid,stat,wchan:24,cmd -C etcd,k3s-server', 'T is stopped, D is waiting for the disk'),
        commands.logs(host),
      ],
    };
  }
  return cause;
}
