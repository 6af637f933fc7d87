import { getOwn } from '../util/json.ts';
import { classifyExitCode, type ExitReport, exitKinds, type OtherLine, type ServiceEvent } from './exits.ts';
import { toLogLine } from './line-stats.ts';
import { copyString } from './parse/line-meta.ts';
import type { ServerLogEntry } from './parse/log-entry.ts';
import { findTimestamp } from './parse/timestamp.ts';

// Each regex captures what the supervisor says about its etcd process.
const talos =
  /\bservice\[etcd\]\((?:Failed|Waiting(?=\): Error running)|Running(?=\): Health check successful))\): (.{1,500})/;
const k0s =
  /^((?:exit status \d|signal: (?:killed|terminated)|Process terminated unexpectedly|Failed to wait for process|Failed to start: ).{0,500})/;
/** etcd-manager logs every exit, and logs this second line only if it did not stop etcd itself. */
const etcdManager = /^W\d{4} .{1,60}\] (etcd process exited \(error=.{1,500})/;

/** Parses what a supervisor other than systemd logs about the etcd process. */
export function parseSupervisorEvent({ text, program, at }: OtherLine): ServiceEvent | undefined {
  const parse = (source: ExitReport['source'], regex: RegExp) => {
    const message = regex.exec(text)?.[1];
    return message === undefined ? undefined : toEvent(source, copyString(message), at);
  };
  // k0s names etcd only in the envelope.
  return (
    parse('Talos', talos) ?? parse('etcd-manager', etcdManager) ?? (program === 'etcd' ? parse('k0s', k0s) : undefined)
  );
}

/** The keys are Go's names for the signals. */
const signalExitCodes: Readonly<Record<string, number>> = { interrupt: 130, killed: 137, terminated: 143 };

function toEvent(source: ExitReport['source'], text: string, at: number | undefined): ServiceEvent {
  if (text.startsWith('Health check successful')) return { type: 'start' };
  const code = /exit (?:code|status) (\d{1,3})/.exec(text)?.[1];
  const exitCode = code === undefined ? getOwn(signalExitCodes, /signal: (\w+)/.exec(text)?.[1] ?? '') : Number(code);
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
  if (entry.kind !== 'other' || entry.at !== undefined || !entry.text.includes('service[etcd]')) return entry;
  const time = findTimestamp(entry.text.slice(0, 200));
  return time?.hasYear ? { ...entry, at: time.clockMs - (time.offsetMs ?? 0) } : entry;
}
