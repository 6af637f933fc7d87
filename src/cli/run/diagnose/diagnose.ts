import { constants } from 'node:fs';
import { resolve } from 'node:path';
import { existsOnHost, globHostFiles, openHost } from '../../../etcd/discovery/host-files.ts';
import type { Connection } from '../../../etcd/transport/connection.ts';
import type { LogStart } from '../../../logs/sources/log-selection.ts';
import { createWindowFeed, maxResponseMs } from '../../../loop/feed.ts';
import { type SamplingExtension, sampleFeed } from '../../../loop/measure.ts';
import type { AskUser } from '../../../model/core/consent.ts';
import type { DiagnosticResult, LoadSize } from '../../../model/core/diagnostic.ts';
import { getBackupThresholds } from '../../../model/metrics/thresholds.ts';
import type { MonitorOptions } from '../../../model/monitor.ts';
import { isOnThisHost } from '../../../model/sample/access.ts';
import { type FailOn, getDiagnosticsExitCode } from '../../../model/summary/verdict.ts';
import { explainNoMember } from '../../../model/view/members/members.ts';
import type { ClusterView } from '../../../model/view/view.ts';
import {
  formatDiagnosticJson,
  formatDiagnosticList,
  formatDiagnosticListJson,
  formatDiagnosticResult,
} from '../../../report/diagnostic-report.ts';
import { raceAbort } from '../../../system/deadline.ts';
import { InputError } from '../../../system/input/input-error.ts';
import { cleanLines } from '../../../text/clean.ts';
import { errorMessage, UsageError } from '../../../text/errors.ts';
import { redactSecrets } from '../../../text/secrets.ts';
import { concludeUnknown, type Diagnostic, toDiagnosticResult } from '../../../tools/diagnostics/diagnostic.ts';
import {
  type DiagnosticRequest,
  diagnosticEntries,
  resolveDiagnostic,
} from '../../../tools/diagnostics/diagnostics.ts';
import { type DiagnosticInput, type DiagnosticRun, prepareDiagnostic } from '../../../tools/diagnostics/run.ts';
import { createConnector, readConnection } from '../../options/read-connection.ts';
import { checkBackupsFlag, checkReadable } from '../../options/readable-files.ts';
import type { ConnectionFlags } from '../../options/shared-flags.ts';
import { createTerminalPrompt } from '../../process/prompt.ts';
import { runUntilSignal } from '../../process/signals.ts';
import { print, printError } from '../../process/standard-output.ts';
import { openProgress } from '../progress.ts';

export type DiagnoseFlags = ConnectionFlags & {
  readonly output: 'text' | 'json';
  readonly failOn: FailOn;
  readonly window: number;
  readonly isWindowGiven?: boolean | undefined;
  readonly load: LoadSize;
  /** Seconds. */
  readonly duration?: number | undefined;
  readonly showValue?: boolean | undefined;
  /** The file that `diagnose object` reads instead of the cluster. */
  readonly file?: string | undefined;
  readonly yes?: boolean | undefined;
  readonly logFile?: readonly string[] | undefined;
  readonly since?: LogStart | undefined;
  readonly backups?: string | undefined;
  readonly compare?: string | undefined;
};

export async function printDiagnosticList({ output }: DiagnoseFlags): Promise<void> {
  const format = output === 'json' ? formatDiagnosticListJson : formatDiagnosticList;
  await print(format(diagnosticEntries));
}

/** Samples the cluster, then runs the diagnostics in order and prints each result. A signal cancels them. */
export async function runDiagnoseCommand(
  requests: readonly DiagnosticRequest[],
  flags: DiagnoseFlags,
): Promise<number> {
  const file = flags.file === undefined ? undefined : await resolveFileFlag(requests, flags.file);
  const logFiles = flags.logFile?.flatMap(expandLogPath);
  await checkBackupsFlag(flags.backups);
  const baseline = flags.compare === undefined ? undefined : await loadBaseline(flags.compare);
  const { plan, thresholds } = await readConnection(flags, { needsOnlyMetrics: true, isEtcdOptional: true });
  const isExplicit = plan.hasExplicitEndpoints === true || plan.srv !== undefined;
  return runUntilSignal(async (cancelled) => {
    const connection = await createConnector(plan)();
    const chosen = requests.map((request) => resolveDiagnostic(request, { showValue: flags.showValue === true, file }));
    const progress = openProgress();
    progress.show('checking the cluster ...');
    // The rates of a discovered cluster are not needed to analyze a log file.
    const isClusterImplicit = logFiles !== undefined && !isExplicit;
    const usesRates = chosen.some(({ id, usesRates }) => usesRates && !(id === 'logs' && isClusterImplicit));
    const samples = usesRates || flags.isWindowGiven ? 2 : 1;
    const observation = observeCluster(connection, { windowSeconds: flags.window, thresholds, samples }, chosen);
    const { view, problem, isEtcdAbsent } = await raceAbort(cancelled, observation).finally(progress.clear);
    if (problem !== undefined && chosen.every(({ needs }) => needs === 'members')) {
      printError(problem);
      return 3;
    }
    // The diagnostics still run, because a host can keep the logs or backups of an etcd.
    if (problem !== undefined && isEtcdAbsent && (file ?? logFiles ?? flags.backups) === undefined) printError(problem);
    const input = {
      view,
      connection,
      log: { files: logFiles, since: flags.since, isClusterImplicit },
      load: { size: flags.load, seconds: flags.duration },
      backups: flags.backups,
      backupThresholds: getBackupThresholds(thresholds),
      baseline,
    };
    // Prompt for everything first, so that the user does not have to wait between prompts.
    const prepared: PreparedRun[] = [];
    for (const diagnostic of chosen) {
      const prompt = createTerminalPrompt({ command: `diagnose ${diagnostic.id}` }, flags.yes === true, cancelled);
      const isUnreachable = problem !== undefined && diagnostic.needs === 'members';
      prepared.push([diagnostic, isUnreachable ? problem : await tryPrepare(diagnostic, input, prompt, cancelled)]);
    }
    return runAll(prepared, view, flags, cancelled);
  });
}

/** Turns a failure, or the reason for not running, into a result. Rejects only if canceled. */
export async function runForResult<Data>(
  diagnostic: Diagnostic<Data>,
  run: DiagnosticRun<Data> | string,
  cancelled: AbortSignal,
  show: (text: string) => void,
): Promise<DiagnosticResult<Data>> {
  const result =
    typeof run === 'string' ? toFailedResult(diagnostic, run) : await runOne(diagnostic, run, cancelled, show);
  // Without a verdict, the headline is an error message, which can quote an argument.
  return result.level === 'unknown' ? { ...result, headline: redactSecrets(result.headline) } : result;
}

type PreparedRun = readonly [diagnostic: Diagnostic, runOrReason: DiagnosticRun | string];

async function runAll(
  prepared: readonly PreparedRun[],
  view: ClusterView | undefined,
  flags: DiagnoseFlags,
  cancelled: AbortSignal,
): Promise<number> {
  const progress = openProgress();
  const results: DiagnosticResult[] = [];
  for (const [diagnostic, run] of prepared) {
    const result = await runForResult(diagnostic, run, cancelled, progress.show).finally(progress.clear);
    if (flags.output === 'text')
      await print(cleanLines(`${results.length > 0 ? '\n' : ''}${formatDiagnosticResult(result, view)}`));
    results.push(result);
    cancelled.throwIfAborted();
  }
  const exitCode = getDiagnosticsExitCode(results, flags.failOn);
  if (flags.output === 'json') await print(formatDiagnosticJson(results, Date.now(), exitCode));
  return exitCode;
}

/** Expands globs that the shell did not, because they were quoted or only sudo can read the directory. */
function expandLogPath(path: string): readonly string[] {
  if (path === '-') return [path];
  const host = openHost();
  const isWildcard = /[*?[]/.test(path) && !existsOnHost(host, path);
  const matches = isWildcard ? globHostFiles(host, resolve(path)).filter((file) => existsOnHost(host, file)) : [];
  if (matches.length > 0) return matches;
  if (path === '' || !isDirectory(host.stat(path)?.mode)) checkReadable({ value: path, from: '--log-file' }, true);
  return [path];
}

const isDirectory = (mode = 0): boolean => (mode & constants.S_IFMT) === constants.S_IFDIR;

/** With the key `-`, the file contains etcdctl output. Otherwise it is a database. */
async function resolveFileFlag(requests: readonly DiagnosticRequest[], path: string): Promise<string> {
  if (!requests.some(({ argument }) => argument === '-'))
    return (await import('../../options/database-flag.ts')).resolveDatabaseFlag(path);
  checkReadable({ value: path, from: '--file' });
  return path;
}

async function loadBaseline(file: string) {
  checkReadable({ value: file, from: '--compare' });
  const { readKeyspaceBaseline } = await import('./read-baseline.ts');
  const { trackRecording, clear } = openProgress();
  return readKeyspaceBaseline(file, trackRecording).finally(clear);
}

type Observation = {
  readonly view?: ClusterView | undefined;
  readonly problem?: string | undefined;
  readonly isEtcdAbsent?: boolean | undefined;
};

/** Returns the current view, or the reason why no member was reachable. */
async function observeCluster(
  connection: Connection,
  {
    windowSeconds,
    thresholds,
    samples,
  }: Pick<MonitorOptions, 'windowSeconds' | 'thresholds'> & { readonly samples: number },
  chosen: readonly Diagnostic[],
): Promise<Observation> {
  if (chosen.every(({ needs }) => needs === 'nothing')) return {};
  // Diagnostics that only need the host should not wait long for a member that is down.
  const hostOnly = chosen.every(({ needs }) => needs !== 'members');
  const timeoutMs = Math.min(connection.commandTimeoutMs, hostOnly ? maxResponseMs : Number.POSITIVE_INFINITY);
  const feed = createWindowFeed(async () => connection, windowSeconds, timeoutMs);
  // The fsync probe reports the requested window.
  const confirmsDisk = hostOnly && chosen.some(({ id }) => id === 'disk') && chosen.every(({ id }) => id !== 'fsync');
  const options = {
    windowSeconds: confirmsDisk ? Math.max(windowSeconds, slowDiskWindowSeconds) : windowSeconds,
    thresholds,
    samples,
    timeoutMs: windowSeconds * 1000 + timeoutMs,
    extension: confirmsDisk ? confirmSlowDisk : undefined,
  };
  try {
    const view = await sampleFeed(feed, options);
    if (view !== undefined && view.members.length > 0) return { view, problem: view.fallbackReason };
    return { problem: explainNoMember(view, connection.endpoints), isEtcdAbsent: view?.isEtcdAbsent };
  } catch (error) {
    // An unusable certificate does not prevent reading the host's files.
    if (!hostOnly) throw error;
    return { problem: errorMessage(error) };
  }
}

const slowDiskWindowSeconds = 6;

/** A slow disk completes too few fsyncs in a second for a verdict, and the cluster would look healthy. */
const confirmSlowDisk: SamplingExtension = {
  isNeeded: ({ members, historySeconds }) =>
    historySeconds < slowDiskWindowSeconds - 1.5 &&
    members.some(
      ({ sample, readings }) =>
        isOnThisHost(sample) &&
        ((readings.walFsyncP99.observations ?? 0) < 5 || readings.walFsyncP99.level === 'unknown'),
    ),
  maxMs: 4000,
};

function toFailedResult({ id }: Diagnostic, error: unknown): DiagnosticResult<never> {
  const cause = error instanceof UsageError ? error.cause : error;
  const hasFix = cause instanceof InputError && cause.fix !== undefined;
  const conclusion = concludeUnknown(`could not run: ${hasFix ? cause.reason : errorMessage(error)}`);
  return toDiagnosticResult<never>(id, { ...conclusion, isIncomplete: true, steps: [hasFix && cause.fix] });
}

/** Returns the prepared run, or the reason why the diagnostic cannot run. */
async function tryPrepare(
  diagnostic: Diagnostic,
  input: DiagnosticInput,
  prompt: AskUser,
  cancelled: AbortSignal,
): Promise<DiagnosticRun | string> {
  try {
    return (await prepareDiagnostic(diagnostic, input, prompt)) ?? 'not confirmed';
  } catch (error) {
    cancelled.throwIfAborted();
    if (error instanceof UsageError) throw error;
    return errorMessage(error);
  }
}

/** Rejects only if canceled. */
async function runOne<Data>(
  diagnostic: Diagnostic<Data>,
  run: DiagnosticRun<Data>,
  cancelled: AbortSignal,
  show: (text: string) => void,
): Promise<DiagnosticResult<Data>> {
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
