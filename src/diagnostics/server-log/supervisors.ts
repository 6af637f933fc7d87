import { classifyExitCode, type ExitReport, exitKinds, type OtherLine, type ServiceEvent } from './exits.ts';
import { toLogLine } from './line-stats.ts';
import { copyString } from './parse/line-meta.ts';
import type { ServerLogEntry } from './parse/log-entry.ts';
import { findTimestamp } from './parse/timestamp.ts';

type Supervisor = {
  readonly source: ExitReport['source'];
  /** Captures what the supervisor says about its etcd process. */
  readonly regex: RegExp;
  /** The regex applies only to lines whose envelope names etcd. */
  readonly needsLabel?: true;
};

const k0sMessage = '(?:exit status \\d|signal: killed|Failed to wait for process|Failed to start: ).{0,500}?';

const supervisors: readonly Supervisor[] = [
  {
    source: 'Talos',
    regex:
      /\bservice\[etcd\]\((?:Failed|Waiting(?=\): Error running)|Running(?=\): Health check successful))\): (.{1,500})/,
  },
  { source: 'k0s', regex: new RegExp(`^(${k0sMessage})$`), needsLabel: true },
  { source: 'k0s', regex: new RegExp(`^(?:WARN|ERRO)\\[[^\\]]{1,40}\\] (${k0sMessage} component=etcd\\b.{0,200})`) },
  {
    source: 'etcd-manager',
    regex: /^[IWE]\d{4} .{1,60}\] (etcd (?:process )?exited\b.{0,500}(?:exitCode=|exit status )[1-9].{0,99})/,
  },
];

const canBeSupervisor = /service\[etcd\]|component=etcd|\] etcd (?:process )?exited/;

/** Parses what a supervisor other than systemd logs about the etcd process. */
export function parseSupervisorEvent({ text, program, at }: OtherLine): ServiceEvent | undefined {
  if (program !== 'etcd' && !canBeSupervisor.test(text)) return undefined;
  for (const { source, regex, needsLabel } of supervisors) {
    const message = needsLabel && program !== 'etcd' ? undefined : regex.exec(text)?.[1];
    if (message !== undefined) return toEvent(source, copyString(message), at);
  }
  return undefined;
}

function toEvent(source: ExitReport['source'], message: string, at: number | undefined): ServiceEvent {
  if (message.startsWith('Health check successful')) return { type: 'start' };
  const text = message.replace(/ +component=etcd/, '');
  const code =
    /exit ?(?:code|status)[ =](\d{1,3})/i.exec(text)?.[1] ?? (text.includes('signal: killed') ? 137 : undefined);
  const exitCode = code === undefined ? undefined : Number(code);
  const kind = exitCode === undefined ? exitKinds.failed : classifyExitCode(exitCode);
  // If the process ran, its own last line is the better reason.
  const hasRun = exitCode !== undefined || text.startsWith('Failed to wait');
  return {
    type: 'exit',
    report: { source, role: 'exit', at, exitCode, kind, text, line: hasRun ? undefined : toLogLine(text, at) },
  };
}

/** Talos has its time in the middle of the line, in UTC. */
export function withSupervisorTime(entry: ServerLogEntry): ServerLogEntry {
  if (entry.kind !== 'other' || entry.at !== undefined || !canBeSupervisor.test(entry.text)) return entry;
  const time = findTimestamp(entry.text.slice(0, 200));
  return time?.hasYear ? { ...entry, at: time.clockMs - (time.offsetMs ?? 0) } : entry;
}
