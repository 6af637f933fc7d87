import { constants } from 'node:fs';
import { resolve } from 'node:path';
import { isThere, openHost } from '../../collector/discovery/host-files.ts';
import { matchingFiles } from '../../collector/discovery/matching-files.ts';
import type { Connection } from '../../collector/wire/connection.ts';
import { type Diagnostic, notKnown, resultOf, type Since } from '../../diagnostics/diagnostic.ts';
import { diagnosticEntries, diagnosticFor, type WantedDiagnostic } from '../../diagnostics/diagnostics.ts';
import { type DiagnosticRun, prepareDiagnostic, type Subject } from '../../diagnostics/run.ts';
import { longestAnswerMs, windowFeed } from '../../loop/feed.ts';
import { measure } from '../../loop/measure.ts';
import type { Ask } from '../../model/basics/consent.ts';
import type { DiagnosticResult, LoadSize } from '../../model/basics/diagnostic.ts';
import type { MonitorOptions } from '../../model/monitor.ts';
import { type FailOn, judgeLevels } from '../../model/summary/verdict.ts';
import { whyNoMember } from '../../model/view/no-member.ts';
import type { ClusterView } from '../../model/view/view.ts';
import { diagnosticJson, diagnosticList, diagnosticListJson, diagnosticText } from '../../report/diagnostic-report.ts';
import { untilAborted } from '../../system/deadline.ts';
import { InputError } from '../../system/input/input-error.ts';
import { cleanLines } from '../../text/clean.ts';
import { errorMessage, UsageError } from '../../text/errors.ts';
import type { ConnectionFlags } from '../options/connection-flags.ts';
import { connectionOf, readConnection } from '../options/read-connection.ts';
import { checkedDirectory, checkReadable } from '../options/readable-files.ts';
import { askOnTerminal } from '../process/ask.ts';
import { untilSignal } from '../process/signals.ts';
import { print, printError } from '../process/standard-output.ts';
import { openProgress } from './progress.ts';

export type DiagnoseFlags = ConnectionFlags & {
  readonly output: 'text' | 'json';
  readonly failOn: FailOn;
  readonly window: number;
  readonly load: LoadSize;
  /** Seconds. */
  readonly duration?: number | undefined;
  readonly showValue?: boolean | undefined;
  /** For `object`. */
  readonly file?: string | undefined;
  readonly yes?: boolean | undefined;
  readonly logFile?: readonly string[] | undefined;
  readonly since?: Since | undefined;
  readonly backups?: string | undefined;
  readonly compare?: string | undefined;
};

export async function listDiagnostics({ output }: DiagnoseFlags): Promise<void> {
  await print(output === 'json' ? diagnosticListJson(diagnosticEntries) : diagnosticList(diagnosticEntries));
}

/** Samples the cluster, then runs the diagnostics in order and prints each result. A signal cancels them. */
export async function diagnose(requested: readonly WantedDiagnostic[], flags: DiagnoseFlags): Promise<number> {
  const file = flags.file === undefined ? undefined : await resolveFileFlag(requested, flags.file);
  const logFiles = flags.logFile?.flatMap(expandLogPath);
  if (flags.backups !== undefined)
    checkedDirectory({ value: flags.backups, from: '--backups' }, 'the directory that contains the snapshots');
  const earlier = flags.compare === undefined ? undefined : await loadBaseline(flags.compare);
  const { plan, thresholds } = await readConnection(flags);
  const isExplicit = plan.endpointsGiven === true || plan.srv !== undefined;
  return untilSignal(async (cancelled) => {
    const connection = await connectionOf(plan)();
    const chosen = requested.map((request) => diagnosticFor(request, { showValue: flags.showValue === true, file }));
    const progress = openProgress();
    progress.show('checking the cluster ...');
    const { view, problem } = await untilAborted(
      cancelled,
      observeCluster(connection, { windowSeconds: flags.window, thresholds }, chosen),
    ).finally(progress.clear);
    if (problem !== undefined && chosen.every(({ needs }) => needs === 'members')) {
      printError(problem);
      return 3;
    }
    const subject = {
      view,
      connection,
      log: { files: logFiles, since: flags.since, isOfAnyCluster: logFiles !== undefined && !isExplicit },
      load: { size: flags.load, seconds: flags.duration },
      backups: flags.backups,
      earlier,
    };
    const ask = askOnTerminal(flags.yes === true, cancelled);
    // Prompt for everything first, so that the user does not have to wait between prompts.
    const prepared: PreparedRun[] = [];
    for (const diagnostic of chosen) {
      const isUnreachable = problem !== undefined && diagnostic.needs === 'members';
      prepared.push([diagnostic, isUnreachable ? problem : await prepare(diagnostic, subject, ask, cancelled)]);
    }
    return runAll(prepared, flags, cancelled);
  });
}

type PreparedRun = readonly [diagnostic: Diagnostic, runOrReason: DiagnosticRun | string];

async function runAll(prepared: readonly PreparedRun[], flags: DiagnoseFlags, cancelled: AbortSignal): Promise<number> {
  const progress = openProgress();
  const results: DiagnosticResult[] = [];
  for (const [diagnostic, run] of prepared) {
    const result =
      typeof run === 'string'
        ? toFailedResult(diagnostic, run)
        : await runOne(diagnostic, run, cancelled, progress.show).finally(progress.clear);
    if (flags.output === 'text') await print(cleanLines(`${results.length > 0 ? '\n' : ''}${diagnosticText(result)}`));
    results.push(result);
    cancelled.throwIfAborted();
  }
  const verdicts = results.map(({ verdict }) => verdict);
  const exitCode = judgeLevels(verdicts, flags.failOn);
  if (flags.output === 'json') await print(diagnosticJson(results, Date.now(), exitCode));
  return exitCode;
}

/** Expands globs that the shell did not, because they were quoted or only sudo can read the directory. */
function expandLogPath(path: string): readonly string[] {
  if (path === '-') return [path];
  const host = openHost();
  const isWildcard = /[*?[]/.test(path) && !isThere(host, path);
  const matches = isWildcard ? matchingFiles(host, resolve(path)).filter((file) => isThere(host, file)) : [];
  if (matches.length > 0) return matches;
  if (path === '' || !isDirectory(host.stat(path)?.mode)) checkReadable({ value: path, from: '--log-file' }, true);
  return [path];
}

const isDirectory = (mode = 0): boolean => (mode & constants.S_IFMT) === constants.S_IFDIR;

/** With the key `-`, the file contains etcdctl output. Otherwise it is a database. */
async function resolveFileFlag(requested: readonly WantedDiagnostic[], path: string): Promise<string> {
  if (!requested.some(({ argument }) => argument === '-'))
    return (await import('../options/database-flag.ts')).databaseOf(path);
  checkReadable({ value: path, from: '--file' });
  return path;
}

async function loadBaseline(file: string) {
  checkReadable({ value: file, from: '--compare' });
  return (await import('../../diagnostics/keyspace/read-earlier.ts')).readEarlier(file);
}

type Observation = { readonly view?: ClusterView | undefined; readonly problem?: string | undefined };

/** Returns the current view, or the reason why no member was reachable. */
async function observeCluster(
  connection: Connection,
  { windowSeconds, thresholds }: Pick<MonitorOptions, 'windowSeconds' | 'thresholds'>,
  chosen: readonly Diagnostic[],
): Promise<Observation> {
  if (chosen.every(({ needs }) => needs === 'nothing')) return {};
  // Diagnostics that only need the host should not wait long for a member that is down.
  const hostOnly = chosen.every(({ needs }) => needs !== 'members');
  const timeoutMs = Math.min(connection.commandTimeoutMs, hostOnly ? longestAnswerMs : Number.POSITIVE_INFINITY);
  const feed = windowFeed(async () => connection, windowSeconds, timeoutMs);
  const options = { windowSeconds, thresholds, samples: 2, limitMs: windowSeconds * 1000 + timeoutMs };
  try {
    const view = await measure(feed, options);
    if (view !== undefined && view.members.length > 0) return { view };
    return { problem: whyNoMember(view, connection.endpoints) };
  } catch (error) {
    // An unusable certificate does not prevent reading the host's files.
    if (!hostOnly) throw error;
    return { problem: errorMessage(error) };
  }
}

function toFailedResult({ id }: Diagnostic, error: unknown): DiagnosticResult {
  const input = error instanceof UsageError ? error.cause : error;
  if (!(input instanceof InputError && input.fix))
    return resultOf(id, notKnown(`could not run: ${errorMessage(error)}`));
  return resultOf(id, { ...notKnown(`could not run: ${input.reason}`), notes: [input.fix] });
}

/** Returns the prepared run, or the reason why the diagnostic cannot run. */
async function prepare(
  diagnostic: Diagnostic,
  subject: Subject,
  ask: Ask,
  cancelled: AbortSignal,
): Promise<DiagnosticRun | string> {
  try {
    return (await prepareDiagnostic(diagnostic, subject, ask)) ?? 'not confirmed';
  } catch (error) {
    cancelled.throwIfAborted();
    if (error instanceof UsageError) throw error;
    return errorMessage(error);
  }
}

/** Rejects only if canceled. */
async function runOne(
  diagnostic: Diagnostic,
  run: DiagnosticRun,
  cancelled: AbortSignal,
  show: (text: string) => void,
): Promise<DiagnosticResult> {
  try {
    for await (const event of run(cancelled)) {
      if (event.kind === 'result') return event.result;
      show(`${diagnostic.id}: ${event.done}/${event.total} ${event.text}`);
    }
    throw new Error('it returned no result');
  } catch (error) {
    cancelled.throwIfAborted();
    return toFailedResult(diagnostic, error);
  }
}
