import { maxBackoffSeconds } from '../model/history/episodes/crash-loop.ts';
import type { LoggedRun, LoggedRuns, ProbeEvidence } from '../model/sample/log-sample.ts';
import { exitKinds, maxShutdownMs, type ServerExit } from './exits.ts';
import type { LogLine } from './parse/log-entry.ts';

const maxRuns = 10;
/** A supervisor waits this long at most between SIGTERM and SIGKILL. */
const graceMs = 3 * maxShutdownMs;

/** Pairs the starts of a member with its exits. `lastLog` is the file with its last start or exit. */
export function listRuns(starts: readonly number[], exits: readonly ServerExit[], lastLog = ''): LoggedRuns {
  const events: readonly RunEvent[] = [
    ...[...new Set(starts)].map((at) => ({ at })),
    ...exits.flatMap((exit) =>
      exit.at === undefined || exit.kind === exitKinds.startLimit ? [] : { at: exit.at, exit },
    ),
  ].toSorted((a, b) => a.at - b.at);
  const runs: LoggedRun[] = [];
  let startedAt: number | undefined;
  for (const { at, exit } of events.slice(-2 * maxRuns - 1)) {
    const kind = exit?.kind.id;
    if (startedAt !== undefined) runs.push({ endedAt: at, seconds: (at - startedAt) / 1000, kind });
    else if (exit !== undefined && !endsSlowStop(exit, runs.at(-1)))
      runs.push({ endedAt: at, seconds: hasFailedAtOnce(exit, runs.at(-1)) ? 0 : undefined, kind });
    startedAt = exit === undefined ? at : undefined;
  }
  const [, restarts] = /(?:^|\/)etcd\/(\d{1,6})\.log\b/.exec(lastLog) ?? [];
  return { runs: runs.slice(-maxRuns), startedAt, containerRestarts: restarts ? Number(restarts) : undefined };
}

/** A start, or an exit. */
type RunEvent = { readonly at: number; readonly exit?: ServerExit };

const endsSlowStop = ({ kind, at = 0 }: ServerExit, previous: LoggedRun | undefined): boolean =>
  kind === exitKinds.killed && previous?.kind === exitKinds.stopped.id && at < previous.endedAt + graceMs;

/** A bad flag ends a run before etcd logs its start, or anything else. */
const hasFailedAtOnce = ({ line, lastLine, at = 0 }: ServerExit, previous: LoggedRun | undefined): boolean =>
  line !== undefined &&
  (lastLine === undefined || (previous !== undefined && at < previous.endedAt + maxBackoffSeconds * 1000));

export const isFailedCheck = ({ message }: LogLine): boolean =>
  message === 'Health check error' || message.includes('/health error');

/** The default `failureThreshold` of a probe. */
const minFailedChecks = 3;

/** The kubelet logs its reasons only at a higher verbosity than the default, so they must be inferred. */
export function findProbeEvidence(
  { kind, at = 0, reports }: ServerExit,
  { containerRestarts }: LoggedRuns,
  failedChecks: readonly number[],
): ProbeEvidence | undefined {
  if (containerRestarts === undefined || (kind !== exitKinds.killed && kind !== exitKinds.stopped)) return undefined;
  const failures = failedChecks.filter((failedAt) => failedAt <= at && at < failedAt + graceMs);
  if (failures.length >= minFailedChecks) return 'failed-checks';
  const isContainer = reports.some(({ source }) => source === 'the container runtime');
  return kind === exitKinds.killed && isContainer ? 'killed' : undefined;
}
