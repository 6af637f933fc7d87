import { formatBytes } from '../util/format.ts';
import { stopSignal } from './events.ts';
import { formatExampleLine } from './format-line.ts';
import { copyString } from './parse/line-meta.ts';
import type { LogLine } from './parse/log-entry.ts';
import { classifyProgram, etcdUnit } from './parse/programs.ts';
import { clientExitPattern } from './patterns/clients.ts';
import { fatalErrors, fatalPattern } from './patterns/fallbacks.ts';
import type { LogKind } from './patterns/log-pattern.ts';

/** One source's report of an exit of etcd's process. */
export type ExitReport = {
  readonly source: 'etcd' | 'systemd' | 'the container runtime' | 'the kernel' | 'Talos' | 'k0s' | 'etcd-manager';
  /** An exit has at most one report per role, so a repeated role belongs to the next exit. */
  readonly role: 'warned' | 'logged' | 'printed' | 'cause' | 'exit' | 'result' | 'status' | 'kill';
  /** Epoch ms. */
  readonly at: number | undefined;
  /** As in a shell, 128 plus the signal number if the process was killed by a signal. */
  readonly exitCode?: number | undefined;
  readonly kind: LogKind;
  readonly text: string;
  /** The fatal line, if etcd logged one. */
  readonly line?: LogLine | undefined;
  /** The signal that etcd logged, such as `SIGTERM`. */
  readonly signal?: string | undefined;
  /** The line that etcd logged before this report. */
  readonly lastLine?: LogLine | undefined;
  /** The name of the log, and the report's position in reading order. */
  readonly log?: string | undefined;
  readonly order?: number | undefined;
};

export type ServerExit = Pick<ExitReport, 'at' | 'exitCode' | 'kind' | 'line' | 'lastLine'> & {
  readonly reports: readonly ExitReport[];
};

/** An event of etcd's service, as logged by systemd, journald or the kernel. */
export type ServiceEvent =
  | { readonly type: 'exit'; readonly report: ExitReport }
  | { readonly type: 'start' }
  | { readonly type: 'restart' | 'dropped'; readonly count: number };

/** A line from a program other than etcd. */
export type OtherLine = {
  readonly text: string;
  readonly program?: string | undefined;
  readonly at?: number | undefined;
};

/** Exit reasons other than etcd's own fatal messages, most specific first. */
export const exitKinds = {
  outOfMemory: {
    id: 'out-of-memory',
    title: 'OOM killed',
    severity: 'critical',
    advice: 'exit:out-of-memory',
  },
  execFailed: {
    id: 'not-run',
    title: 'failed to start',
    severity: 'critical',
    advice: 'exit:not-run',
  },
  timedOut: {
    id: 'service-timeout',
    title: 'service timed out',
    severity: 'warning',
    advice: 'service-timeout',
  },
  watchdog: {
    id: 'watchdog',
    title: 'killed by the watchdog',
    severity: 'warning',
    advice: 'exit:watchdog',
  },
  killed: {
    id: 'killed',
    title: 'killed',
    severity: 'warning',
    advice: 'killed',
  },
  startLimit: {
    id: 'start-limit',
    title: 'systemd gave up',
    severity: 'critical',
    advice: 'exit:start-limit',
  },
  failed: {
    id: 'service-failed',
    title: 'service failed',
    severity: 'warning',
    advice: 'service-failed',
    variants: fatalErrors,
  },
  stopped: {
    id: 'stopped',
    title: 'stopped',
    severity: 'info',
    advice: 'stopped',
  },
} as const satisfies Readonly<Record<string, LogKind>>;

const { outOfMemory, execFailed, timedOut, watchdog, killed, startLimit, failed, stopped } = exitKinds;

const toSignalExitCode = (signal: number): number => 128 + signal;
const [sigint, sigkill, sigterm] = [toSignalExitCode(2), toSignalExitCode(9), toSignalExitCode(15)];

export function classifyExitCode(exitCode: number): LogKind {
  if (exitCode === sigkill) return killed;
  return [0, sigint, sigterm].includes(exitCode) ? stopped : failed;
}

/** All reports of one exit fall within this window. */
const sameExitMs = 5000;
/** No supervisor restarts etcd faster than this. */
const dyingMs = 100;
/** etcd keeps logging for a while after a stop signal. */
export const maxShutdownMs = 30_000;
/** The most exits that can fall within one window. */
const maxOpenExits = 50;

function isSameExit(a: ExitReport, b: ExitReport): boolean {
  const gapMs = Math.abs((a.at ?? 0) - (b.at ?? 0));
  if (gapMs > (a.kind === stopped && b.kind === stopped ? maxShutdownMs : sameExitMs)) return false;
  // Other goroutines can fail too before the process is gone, and etcd's scheduler logs a panic a second time.
  if (a.line && b.line && a.role === b.role && a.role !== 'printed' && a.line.message !== b.line.message)
    return gapMs < dyingMs || [a, b].some(({ line }) => line?.fields.panic !== undefined);
  // A support bundle has the same lines in both the journal and syslog.
  if (a.role === b.role) return a.log !== b.log && a.kind === b.kind && gapMs < 1000;
  const isCompatible = (kind: LogKind, accepts: (report: ExitReport) => boolean) =>
    (a.kind !== kind || accepts(b)) && (b.kind !== kind || accepts(a));
  return (
    isCompatible(stopped, ({ kind }) => kind === stopped || kind === timedOut) &&
    // A start that systemd refuses has a result, but no process.
    isCompatible(startLimit, ({ kind, role }) => kind === startLimit || role === 'result')
  );
}

/** Groups the reports into exits, oldest first. */
export function groupExitReports(reports: readonly ExitReport[]): readonly ServerExit[] {
  const groups: ExitReport[][] = [];
  for (const report of reports.toSorted((a, b) => (a.at ?? 0) - (b.at ?? 0))) {
    const open = groups.slice(-maxOpenExits).filter((group) => group.every((other) => isSameExit(report, other)));
    // With one-second timestamps, a source can report several exits before another source reports the first.
    const lastAt = open.at(-1)?.[0]?.at ?? 0;
    const group = open.find(([first]) => lastAt - (first?.at ?? 0) < 1000);
    if (group === undefined) groups.push([report]);
    else group.push(report);
  }
  return groups.map(mergeReports);
}

function mergeReports(reports: readonly ExitReport[]): ServerExit {
  const withLine = reports.filter(({ line }) => line !== undefined);
  const primary =
    withLine.find(({ kind }) => kind !== fatalPattern) ?? withLine.find(({ role }) => role === 'logged') ?? withLine[0];
  const exitCode = reports.find((report) => report.exitCode !== undefined)?.exitCode;
  const isReported = (kind: LogKind) => reports.some((report) => report.kind === kind);
  const kind = primary?.kind ?? Object.values(exitKinds).find(isReported) ?? failed;
  const lastLine = reports.find((report) => report.lastLine !== undefined)?.lastLine;
  return { at: primary?.at ?? reports[0]?.at, exitCode, kind, line: primary?.line, lastLine, reports };
}

/** The line right before a failure without a fatal line. Old releases log the reason without a level. */
export function findProbableReason({ kind, at = 0, lastLine }: ServerExit): LogLine | undefined {
  return kind === failed && at - (lastLine?.at ?? 0) <= sameExitMs ? lastLine : undefined;
}

export function describeServerExit(exit: ServerExit): string {
  const { reports, line = findProbableReason(exit) } = exit;
  const others = reports.filter((report) => report.line === undefined);
  const bySource = [...Map.groupBy(others, ({ source }) => source)].map(
    ([source, group]) => `${source}: ${[...new Set(group.map(({ text }) => text))].join(', ')}`,
  );
  const isKernelOnly = reports.every(({ source }) => source === 'the kernel');
  const parts = line === undefined ? bySource : [`etcd: ${formatExampleLine(line, undefined)}`, ...bySource];
  const caveat = isKernelOnly ? '; if the host runs several processes with that name, it could be another one' : '';
  return parts.join('; ') + caveat;
}

/**
 * systemd can name a started unit by its description alone. Only the known descriptions count, because the start of
 * a unit such as "etcd backup" would hide that etcd is down.
 */
const startedByDescription =
  /^Started (?:etcd(?: server| service| docker wrapper|(?: - highly-available)? key[- ]value store)?|Lightweight Kubernetes|k0s - Zero Friction Kubernetes|Service for snap application (?:etcd\.|k8s\.|microk8s\.daemon-)etcd)\.$/i;
const unitName = /(?<![\w@.-])([\w@.-]{1,120})\.(?:service|scope)\b/;

const kindsByResult = new Map<string, LogKind>([
  ['oom-kill', outOfMemory],
  ['timeout', timedOut],
  ['watchdog', watchdog],
  ['start-limit-hit', startLimit],
]);

type SystemdRule = readonly [regex: RegExp, toEvent: (match: readonly string[], at?: number) => ServiceEvent];

const toExitEvent = (report: Omit<ExitReport, 'source'>, source: ExitReport['source'] = 'systemd'): ServiceEvent => ({
  type: 'exit',
  report: { ...report, source, text: copyString(report.text) },
});
const createExitRule = (regex: RegExp, role: ExitReport['role'], kind: LogKind): SystemdRule => [
  regex,
  ([text = ''], at) => toExitEvent({ role, kind, at, text }),
];

/** systemd's messages about a unit, in the wording of both new and old releases. */
const systemdRules: readonly SystemdRule[] = [
  [
    /main process exited, code=(exited|killed|dumped), status=(\d{1,3})[\w/]{0,20}/i,
    ([text = '', code, status], at) => {
      const exitCode = code === 'exited' ? Number(status) : toSignalExitCode(Number(status));
      // systemd reserves these codes for its own setup failures.
      const kind = code === 'exited' && exitCode >= 200 && exitCode < 246 ? execFailed : classifyExitCode(exitCode);
      return toExitEvent({ role: 'exit', at, exitCode, kind, text });
    },
  ],
  [
    /Failed with result '([\w-]{1,30})'/,
    ([text = '', result = ''], at) =>
      toExitEvent({ role: 'result', at, text, kind: kindsByResult.get(result) ?? failed }),
  ],
  createExitRule(/Failed at step \w{1,30} spawning .{1,200}/, 'cause', execFailed),
  createExitRule(/Failed to load environment files.{0,200}/, 'cause', execFailed),
  createExitRule(/(?:start operation|State '[\w-]{1,20}'|stop[\w-]{0,12}) timed out/i, 'cause', timedOut),
  createExitRule(/watchdog timeout(?: \(limit \w{1,20}\))?/i, 'cause', watchdog),
  // In a K3s or k0s unit, the victim could be another process.
  createExitRule(/(?<=^\S{0,40}etcd\S{0,99} ).{0,60}(?:OOM killer|systemd-oomd killed)/, 'cause', outOfMemory),
  createExitRule(/start request repeated too quickly/i, 'cause', startLimit),
  createExitRule(/Deactivated successfully|(?<=: )Succeeded(?=\.)/, 'result', stopped),
  [/restart counter is at (\d{1,9})/, ([, count]) => ({ type: 'restart', count: Number(count) })],
  [/Suppressed (\d{1,12}) messages from/, ([, count]) => ({ type: 'dropped', count: Number(count) })],
  [/^Started /, () => ({ type: 'start' })],
];

const killedByKernel = /\bKilled process (\d{1,9}) \((etcd|k3s-server)\)(?:.{0,99}?anon-rss:(\d{1,15})kB)?/;

/** `units` are known to run etcd, regardless of their names. */
export function parseServiceEvent(line: OtherLine, units: readonly string[] = []): ServiceEvent | undefined {
  const { text, program, at } = line;
  if ((program ?? 'kernel') === 'kernel' && text.includes('Killed process ')) return parseOomKill(text, at);
  const [exited, code, reason] = (text.startsWith('exited ') && containerExit.exec(text)) || [];
  if (exited !== undefined && program !== undefined && classifyProgram(program).kind === 'etcd') {
    const exitCode = Number(code);
    const kind = classifyContainerExit(exitCode, reason);
    return toExitEvent({ role: 'exit', at, exitCode, kind, text: exited }, 'the container runtime');
  }
  // Between fork and exec, systemd logs as `(etcd)`.
  if (program !== undefined && !/^(?:systemd(?:-journald?)?$|\()/.test(program)) return undefined;
  if (startedByDescription.test(text)) return { type: 'start' };
  if (!text.includes('.service') && !text.includes('.scope')) return undefined;
  const head = text.slice(0, 500);
  const [full = '', unit = ''] = unitName.exec(head) ?? [];
  if (!etcdUnit.test(unit) && !units.includes(unit) && !units.includes(full)) return undefined;
  for (const [regex, toEvent] of systemdRules) {
    const match = regex.exec(head);
    if (match !== null) return toEvent(match, at);
  }
  return undefined;
}

function parseOomKill(line: string, at: number | undefined): ServiceEvent | undefined {
  const [, pid, name, kibibytes] = killedByKernel.exec(line) ?? [];
  if (pid === undefined) return undefined;
  const memory = kibibytes === undefined ? '' : `, which held ${formatBytes(Number(kibibytes) * 1024)}`;
  const text = `out of memory, killed process ${pid} (${name})${memory}`;
  return toExitEvent({ role: 'kill', at, exitCode: sigkill, kind: outOfMemory, text }, 'the kernel');
}

/** etcd logs these as warnings, but exits afterwards. */
const fatalWarning =
  /^(?:failed to verify flags|failed to start(?: etcd|$)|failed to bootstrap; |server error$|(?:etcdmain: )?(?:error verifying flags|--initial-cluster (?:must include|has )))/;

/** Go's names for the signals that etcd handles. */
const signalNames: Readonly<Record<string, string>> = { terminated: 'SIGTERM', interrupt: 'SIGINT' };

/** Returns a report if this etcd line announces an exit. */
export function toExitReport(line: LogLine, kind: LogKind | undefined): ExitReport | undefined {
  const { at, level, message } = line;
  if (stopSignal.test(message)) {
    const signal = signalNames[/terminated|interrupt/.exec(line.fields.signal ?? message)?.[0] ?? ''];
    return { source: 'etcd', role: 'logged', at, kind: stopped, text: 'received a signal to stop', signal };
  }
  if (level !== 'fatal' && !fatalWarning.test(message)) return undefined;
  const fatalRole = /^(?:panic|fatal error): /.test(message) ? 'printed' : 'logged';
  const role = level === 'fatal' ? fatalRole : 'warned';
  const copy = structuredClone(line);
  return {
    source: 'etcd',
    role,
    at,
    kind: kind?.severity === 'critical' && kind !== clientExitPattern ? kind : fatalPattern,
    text: '',
    line: copy,
  };
}

const containerExit = /^exited with code (\d{1,3})(?: \((\w{1,20})\))?/;

/** `reason` is the container runtime's. It reports `Unknown` for a container that ended with its host. */
export function classifyContainerExit(exitCode: number, reason: unknown): LogKind {
  if (reason === 'OOMKilled') return exitKinds.outOfMemory;
  return reason === 'Unknown' ? exitKinds.stopped : classifyExitCode(exitCode);
}
