import { formatDuration } from '../../../util/format.ts';
import { quoteShellArg } from '../../../util/strings.ts';
import type { CommandTarget } from '../../commands/endpoint.ts';
import { localHostLabel } from '../../commands/polled-targets.ts';
import { type Optional, onHost, type Step } from '../../core/step.ts';
import { timings } from '../../core/timings.ts';
import type { LoggedExit } from '../../sample/auto-diagnostics.ts';
import type { SampleError } from '../../sample/sample.ts';
import type { MemberView } from '../../view/view.ts';
import { type CauseContext, detail, type PossibleCause } from '../cause-definition.ts';
import { adviseReplacement } from './join-steps.ts';

/** The reason why a member is down, according to the local server log. */
export type ExitEvidence = {
  readonly member: MemberView | undefined;
  readonly evidence: string;
  /** Undefined if etcd was stopped or killed, so that starting it can work. */
  readonly failure?: { readonly brief: string; readonly reason: string; readonly steps: readonly Optional<Step>[] };
};

/** Explains the exit of one of `members`, or of an unlisted member if empty. A failure outranks a clean stop. */
export function explainExit(context: CauseContext, members: readonly MemberView[]): ExitEvidence | undefined {
  const { view, moment } = context;
  const reports = (moment.sample.diagnostics?.exits ?? []).flatMap((exit) => {
    const member = members.find(({ id }) => id === exit.memberId);
    const isUnlisted = members.length === 0 && !view.members.some(({ id }) => id === exit.memberId);
    if (member === undefined && view.clusterId !== undefined && !isUnlisted) return [];
    const errors = member ? [member.sample.statusError] : view.endpoints.map(({ error }) => error);
    const isLooping = member?.state.kind === 'crash-looping' && (exit.count > 1 || !exit.hasRestarted);
    if (!isLooping && !errors.some((error) => explainsError(exit, error, moment.at))) return [];
    return describeExit({ context, exit, member, host: member ?? localEtcdHost });
  });
  return reports.find(({ failure }) => failure) ?? reports[0];
}

/** Replaces the headline and the general advice of a cause with the logged reason and its fix. */
export function withExitReason(report: ExitEvidence | undefined, cause: PossibleCause): PossibleCause {
  if (report === undefined) return cause;
  const { failure, evidence } = report;
  if (failure === undefined) return { ...cause, evidence: [...cause.evidence, evidence] };
  return {
    ...cause,
    confidence: 'high',
    headline: `${failure.brief}: ${failure.reason}.`,
    brief: `${failure.brief}: ${truncate(failure.reason, maxBriefLength - failure.brief.length)}`,
    evidence: [evidence, ...cause.evidence.map((item) => (typeof item === 'string' ? detail(item) : item))],
    against: undefined,
    steps: failure.steps,
  };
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
  readonly member: MemberView | undefined;
  readonly host: CommandTarget;
};

function describeExit(exitContext: ExitContext): ExitEvidence {
  const { context, exit, member, host } = exitContext;
  const age = formatDuration(Math.max(0, context.moment.at - exit.at) / 1000);
  const evidence = `its log shows ${exit.count > 1 ? `${exit.count} exits, the last` : 'an exit'} ${age} ago: ${exit.text}`;
  if (kindsWithoutReason.has(exit.kind)) return { member, evidence };
  const advise = (Object.hasOwn(remediesByKind, exit.kind) && remediesByKind[exit.kind]) || adviseUnknown;
  const { reason = exit.text, steps, coversRestart } = advise(exitContext);
  const restart = exit.hitStartLimit
    ? 'After the fix, run systemctl reset-failed and start the unit: systemd has stopped retrying'
    : !coversRestart && exit.manifest === undefined && 'After the fix, restart etcd unless it restarts automatically';
  const brief = `${member?.label ?? 'The local etcd'} ${exit.count > 1 ? 'keeps exiting' : 'exited'}`;
  return { member, evidence, failure: { brief, reason, steps: [...steps, restart, context.commands.logs(host)] } };
}

const kindsWithoutReason = new Set(['stopped', 'killed', 'service-failed', 'service-timeout']);

/** `reason` defaults to the logged text. A restart step is appended unless `coversRestart` is set. */
type Remedy = (exitContext: ExitContext) => {
  readonly reason?: string | undefined;
  readonly steps: readonly Optional<Step>[];
  readonly coversRestart?: true;
};

const locateSettings = ({ manifest }: LoggedExit): string => manifest ?? "etcd's arguments, environment or config file";

const adviseUnknown: Remedy = ({ exit }) =>
  exit.count > 1
    ? { steps: [`Fix this error: restarts have not helped. Check recent changes to ${locateSettings(exit)}`] }
    : { steps: ['Fix this error if it names a setting or a file, then start etcd again'], coversRestart: true };

const adviseInspect =
  (reason?: string): Remedy =>
  ({ exit: { dataDir = 'DATA-DIR', walDir }, host }) => {
    const paths = `${quoteShellArg(dataDir)}${walDir === undefined ? '' : ` --wal-dir ${quoteShellArg(walDir)}`}`;
    return { reason, steps: [onHost(host, `etcdoc inspect ${paths}`, 'shows how to recover')], coversRestart: true };
  };

const remediesByKind: Readonly<Record<string, Remedy>> = {
  'unknown-flag': ({ exit }) => {
    const { subject: flag = 'that flag', manifest = "etcd's arguments" } = exit;
    const renamed = flag.startsWith('--experimental-') && 'If you need its effect, find its successor in etcd --help';
    return { reason: exit.subject && `unknown flag ${flag}`, steps: [`Remove ${flag} from ${manifest}`, renamed] };
  },
  'bad-setting': ({ exit }) => ({ steps: [`Correct that setting in ${locateSettings(exit)}`] }),
  'address-in-use': ({ exit: { subject = 'its address' }, host }) => {
    const port = /:(\d{1,5})$/.exec(subject)?.[1];
    return {
      reason: `${subject} is already in use`,
      steps: [
        `Stop the process that listens on ${subject}, or give etcd another port`,
        onHost(host, `ss -ltnp${port === undefined ? '' : ` sport = :${port}`}`, 'shows that process'),
      ],
    };
  },
  'address-missing': ({ exit, host }) => ({
    reason: exit.subject && `${exit.subject} is not an address of its host`,
    steps: [
      `Give the host that IP address back, or correct the URLs in ${locateSettings(exit)}`,
      onHost(host, 'ip -brief address', 'a new address also needs new certificates and etcdctl member update'),
    ],
  }),
  'file-missing': ({ exit }) => ({
    reason: exit.subject && `${exit.subject} does not exist`,
    steps: [`Restore that file, or correct its path in ${locateSettings(exit)}`],
  }),
  'file-denied': ({ exit }) => ({
    reason: exit.subject && `permission denied for ${exit.subject}`,
    steps: [
      `Give etcd's user access to ${exit.subject ?? 'what the error names'}: check owner, mode and SELinux label`,
      exit.subject?.includes('/member') &&
        "If root restored or copied the data, change the owner of the whole data directory to etcd's user (chown -R)",
    ],
  }),
  'read-only': ({ host }) => ({
    steps: ['Make that file system writable', onHost(host, 'dmesg | tail -n 50', 'check for disk errors first')],
  }),
  'io-error': ({ host }) => ({
    steps: [
      'Copy the data directory if it is still readable, then repair or replace the disk',
      onHost(host, 'dmesg | tail -n 50', 'shows the failing device'),
    ],
  }),
  'disk-full': ({ host }) => ({
    reason: 'no space left on its disk',
    steps: [
      `Free disk space on ${host.label}. Do not delete anything under member/`,
      onHost(host, 'df -h; df -i', 'shows which disk is full'),
    ],
  }),
  'open-files': () => ({
    reason: 'too many open files',
    steps: ['Raise its open file limit (LimitNOFILE of its service)'],
  }),
  'out-of-memory': () => ({ reason: 'OOM killed', steps: ['Raise its memory limit, or free memory on its host'] }),
  'not-run': () => ({ steps: ['Correct the executable, user, directory or environment file in its systemd unit'] }),
  watchdog: () => ({ reason: 'killed by the systemd watchdog', steps: ['Remove WatchdogSec= from its unit'] }),
  'database-too-old': adviseInspect('its database is older than its raft snapshot'),
  'damaged-file': adviseInspect(),
  storage: adviseInspect(),
  'data-lost': ({ context: { view, commands }, member }) => ({
    reason: 'its data directory is empty or outdated',
    steps: [
      'Find its original data directory: check --data-dir and unmounted volumes',
      ...(member ? [adviseReplacement(view, commands, member, 'only if its data is permanently lost')] : []),
    ],
    coversRestart: true,
  }),
  removed: () => ({
    reason: 'it was removed from the cluster',
    steps: [onHost('to add it again, on a healthy member', 'etcdoc rescue member NAME --peer-url PEER_URL')],
    coversRestart: true,
  }),
};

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
      headline: `${brief}: ${title}.`,
      brief,
      evidence: [`it started ${formatDuration(seconds)} ago, and its log ends with: ${lastLine}`],
      against: undefined,
      steps: [
        advice,
        onHost(host, 'ps -o pid,stat,wchan:24,cmd -C etcd', 'T is stopped, D is waiting for the disk'),
        commands.logs(host),
      ],
    };
  }
  return cause;
}
