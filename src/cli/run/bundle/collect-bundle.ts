import { formatRecording } from '../../../collector/recording/recorder.ts';
import { findLocalEtcd } from '../../../etcd/discovery/local-etcd.ts';
import type { LocalConnection } from '../../../etcd/wal/local-connection.ts';
import { bundleFiles } from '../../../logs/sources/bundle-layout.ts';
import { createWindowFeed, type OpenEnricher } from '../../../loop/feed.ts';
import { sampleFeed } from '../../../loop/measure.ts';
import type { DiagnosticResult } from '../../../model/core/diagnostic.ts';
import { defaultIntervalSeconds } from '../../../model/core/option-values.ts';
import { formatStep } from '../../../model/core/step.ts';
import { timings } from '../../../model/core/timings.ts';
import { getBackupThresholds } from '../../../model/metrics/thresholds.ts';
import { screenOptions } from '../../../model/monitor.ts';
import type { ClusterSample } from '../../../model/sample/sample.ts';
import { getDiagnosis } from '../../../model/summary/diagnosis.ts';
import { assessCluster, getDiagnosticsExitCode } from '../../../model/summary/verdict.ts';
import type { ClusterView } from '../../../model/view/view.ts';
import { formatDiagnosticJson, formatDiagnosticResult } from '../../../report/diagnostic-report.ts';
import { raceAbort, startDeadline } from '../../../system/deadline.ts';
import { cleanLines } from '../../../text/clean.ts';
import { errorMessage } from '../../../text/errors.ts';
import { setKeyMask } from '../../../text/key-mask.ts';
import { redactSecrets } from '../../../text/secrets.ts';
import { logCopier } from '../../../tools/diagnostics/bundle/copy-log.ts';
import { createKeyHasher } from '../../../tools/diagnostics/bundle/hash-keys.ts';
import { readHostFacts } from '../../../tools/diagnostics/bundle/host-facts.ts';
import { type Diagnostic, toDiagnosticResult } from '../../../tools/diagnostics/diagnostic.ts';
import { diagnostics } from '../../../tools/diagnostics/diagnostics.ts';
import { type DiagnosticInput, locateEtcd, prepareDiagnostic } from '../../../tools/diagnostics/run.ts';
import { inspectPath } from '../../../tools/inspect/inspect.ts';
import { assessInspection } from '../../../tools/inspect/model/assess.ts';
import { formatInspectReport } from '../../../tools/inspect/report/inspect-report.ts';
import { plural } from '../../../util/format.ts';
import { autoDiagnose, createConnector } from '../../options/read-connection.ts';
import { type CheckSetup, formatCheckFiles } from '../check/check.ts';
import { runForResult } from '../diagnose/diagnose.ts';
import { openProgress } from '../progress.ts';
import type { Bundle, BundleGap } from './bundle-contents.ts';

type Task = { readonly cancelled: AbortSignal; readonly show: (text: string) => void };

/** A part that fails becomes a gap with its reason. Rejects only if canceled, or if there is no address to try. */
export async function collectBundle(check: CheckSetup, cancelled: AbortSignal): Promise<Bundle> {
  using _ = setKeyMask(createKeyHasher());
  const connection = await raceAbort(cancelled, createConnector(check.plan)());
  const progress = openProgress();
  const runStep = <Result>(title: string, work: (task: Task) => Promise<Result>): Promise<Result> => {
    progress.announce(`${title} ...`);
    return work({ cancelled, show: (text) => progress.show(`${title}: ${text}`) }).finally(progress.clear);
  };
  const { view, ...recorded } = await runStep(`1/4 recording for ${timings.bundleSeconds} s`, (task) =>
    recordCluster(check, connection, task),
  );
  const backupThresholds = getBackupThresholds(check.settings.thresholds);
  const input = { view, connection: await raceAbort(cancelled, addSkippedEtcd(connection)), backupThresholds };
  const log = await runStep('2/4 copying the server log', (task) => copyLog(input, task));
  const host = await runStep('3/4 reading the host', (task) => describeHost(input, log, task));
  // Reading a snapshot must not compete with an etcd that is in trouble.
  const canVerify = host.results.length > 0 || assessCluster(view).verdict === 'healthy';
  const limited = { ...input, verifySeconds: canVerify ? timings.bundlePartSeconds / 2 : 0 };
  const diagnosed = await runStep('4/4 running diagnostics', (task) => runDiagnostics(limited, host.results, task));
  const parts = [recorded, host, diagnosed, log];
  const { discoveryWarning: reason } = connection;
  const undiscovered = reason === undefined ? [] : [{ part: 'local settings', reason, isFailure: true }];
  // A data directory that no etcd uses explains why the cluster does not respond.
  const unknown = host.results.length === 0 ? listClusterGaps(view) : [];
  const gaps = [...undiscovered, ...unknown, ...parts.flatMap((part) => part.gaps)];
  return { files: parts.flatMap(({ files }) => files), gaps };
}

function listClusterGaps(view: ClusterView | undefined): readonly BundleGap[] {
  if (view === undefined || assessCluster(view).verdict !== 'unknown') return [];
  return [{ part: "the cluster's state", reason: getDiagnosis(view).headline, isFailure: true }];
}

async function recordCluster(
  check: CheckSetup,
  connection: LocalConnection,
  { cancelled, show }: Task,
): Promise<Bundle & Pick<DiagnosticInput, 'view'>> {
  const { commandTimeoutMs } = connection;
  const total = Math.ceil(timings.bundleSeconds / defaultIntervalSeconds) + 1;
  const polled: ClusterSample[] = [];
  const enrich: OpenEnricher = async (opened) => {
    const enricher = await autoDiagnose({ waitMs: defaultIntervalSeconds * 500 })(opened);
    const add = async (sample: ClusterSample) => {
      const enriched = await enricher.add(sample);
      polled.push(enriched);
      return enriched;
    };
    return { ...enricher, add };
  };
  let samples = 0;
  const sampling = sampleFeed(
    createWindowFeed(async () => connection, defaultIntervalSeconds, commandTimeoutMs, enrich),
    {
      ...check.settings,
      // A replay of the bundle's recording must give the same verdict.
      ...screenOptions,
      samples: total,
      timeoutMs: timings.bundleSeconds * 1000 + commandTimeoutMs,
      onSample: (count) => {
        samples = count;
        show(`sample ${count} of ${total}`);
      },
    },
  );
  try {
    const view = await raceAbort(cancelled, sampling);
    if (view === undefined) throw new Error('timed out waiting for a sample');
    const { text, json } = formatCheckFiles(check, view, samples);
    const recording = formatRecording(polled.slice(0, samples));
    const files = [
      { name: bundleFiles.checkText, text, about: 'health report' },
      { name: bundleFiles.checkJson, text: json, about: 'health report as JSON' },
      { name: bundleFiles.recording, text: recording, about: `${plural(samples, '# sample')} of status and metrics` },
    ];
    return { view, files, gaps: [] };
  } catch (error) {
    cancelled.throwIfAborted();
    return { view: undefined, files: [], gaps: [toGap('health report and recording', toError(error))] };
  }
}

/** Discovery skips an etcd whose certificates are unusable, but its log can still be read. */
async function addSkippedEtcd(connection: LocalConnection): Promise<LocalConnection> {
  const { discoveryWarning, searchLocal, endpoints, hostRoot, dialTimeoutMs: timeoutMs } = connection;
  if (discoveryWarning === undefined || searchLocal !== undefined) return connection;
  const search = await findLocalEtcd({ endpoints, hostRoot, timeoutMs });
  return search.found.length === 1 ? { ...connection, searchLocal: async () => search } : connection;
}

/** One at a time and after the recording, so that they do not show in each other's measurements. */
async function runDiagnostics(
  input: DiagnosticInput,
  earlier: readonly DiagnosticResult[],
  task: Task,
): Promise<Bundle> {
  const results = [...earlier];
  const gaps: BundleGap[] = [];
  for (const diagnostic of diagnostics) {
    const outcome = explainSkip(diagnostic, input.view) ?? (await runDiagnostic(diagnostic, input, task));
    if (!isOmission(outcome)) results.push(outcome);
    if (isOmission(outcome) || outcome.data === null)
      gaps.push({ ...toGap(diagnostic.id, outcome), isDiagnostic: true });
  }
  if (results.length === 0) return { files: [], gaps };
  const exitCode = getDiagnosticsExitCode(results);
  const about =
    results.flatMap(({ id }) => (gaps.some(({ part }) => part === id) ? [] : id)).join(', ') || 'no results';
  const json = formatDiagnosticJson(results, Date.now(), exitCode);
  const files = [
    {
      name: bundleFiles.diagnosticsText,
      text: results.map((result) => formatDiagnosticResult(result, input.view)).join('\n'),
      about: `diagnostics: ${about}`,
    },
    { name: bundleFiles.diagnosticsJson, text: json, about: 'diagnostics as JSON' },
  ];
  return { files, gaps };
}

function explainSkip(
  { effect, needs, isHeavy, essentialFor }: Diagnostic,
  view: ClusterView | undefined,
): string | undefined {
  if (effect === 'write') return 'a bundle runs nothing that writes';
  if (needs === 'members' && view === undefined) return 'the cluster could not be queried';
  if (needs === 'members' && view?.members.length === 0) return 'no member is reachable';
  if (view?.findings.some(({ check }) => essentialFor?.some((id) => id === check))) return undefined;
  if (isHeavy && needs === 'members' && assessCluster(view).verdict !== 'healthy')
    return 'too much load unless the cluster is healthy';
  return undefined;
}

async function copyLog(input: DiagnosticInput, task: Task): Promise<Bundle> {
  const outcome = await runDiagnostic(logCopier, input, task);
  const part = logCopier.id;
  if (isOmission(outcome) || outcome.data === null) return { files: [], gaps: [toGap(part, outcome)] };
  const files = outcome.data.map(({ lines, ...file }) => ({
    ...file,
    about: `${plural(lines, '# log line')} from and about etcd, redacted`,
  }));
  const isFailure = outcome.isIncomplete;
  const reasons = outcome.steps.map(formatStep);
  return { files, gaps: reasons.map((reason) => ({ part: `part of the ${part}`, reason, isFailure })) };
}

/** `results` has the verdict on the data directory if the local etcd is down. */
async function describeHost(input: DiagnosticInput, log: Bundle, task: Task) {
  const { connection, view } = input;
  const facts = await runBounded(task, async () => {
    const location = await locateEtcd(connection, view?.members.length ? view : undefined);
    const logText = log.files.map(({ text }) => text).join('');
    return location.problem ?? readHostFacts(location, connection.certificateFiles ?? [], logText);
  });
  if (isOmission(facts)) return { files: [], gaps: [toGap('host details', facts)], results: [] };
  const { lines, idleData } = facts;
  const found =
    idleData &&
    (await runBounded(task, async () => (await inspectPath(idleData.dataDir, idleData)) ?? 'it has no etcd files'));
  const inspected = found && !isOmission(found) ? [{ inspection: found, assessment: assessInspection(found) }] : [];
  const text = cleanLines(
    [...lines, '', ...inspected.map((file) => formatInspectReport(file, { verbose: false }))].join('\n'),
  );
  const about = `releases, free space, certificate dates${inspected.length > 0 ? ', data directory' : ''}`;
  const results = inspected.map(({ assessment: { level, headline } }) =>
    toDiagnosticResult('data-directory', {
      level,
      headline: headline.slice(0, -1),
      steps: [],
      data: { details: bundleFiles.host },
    }),
  );
  const gaps = isOmission(found) ? [toGap('data directory', found)] : [];
  return { files: [{ name: bundleFiles.host, text, about }], gaps, results };
}

/** Any prompt is declined. */
const runDiagnostic = <Data>(diagnostic: Diagnostic<Data>, input: DiagnosticInput, task: Task) =>
  runBounded(task, async (deadline) => {
    task.show(diagnostic.id);
    const run = await prepareDiagnostic(diagnostic, input, async () => false);
    if (run === undefined) return 'it needs confirmation here, so run it separately';
    return runForResult(diagnostic, run, deadline, task.show);
  });

/** Returns the result, or the error that prevented it. */
async function runBounded<Result>(
  { cancelled }: Task,
  work: (deadline: AbortSignal) => Promise<Result>,
): Promise<Result | Error> {
  const { deadline, done } = startDeadline(timings.bundlePartSeconds * 1000, cancelled, {
    timedOut: () => new Error(`not finished within ${timings.bundlePartSeconds} s`),
    stopped: () => new Error('cancelled'),
  });
  try {
    return await raceAbort(deadline, work(deadline));
  } catch (error) {
    cancelled.throwIfAborted();
    return toError(error);
  } finally {
    done();
  }
}

const toError = (error: unknown): Error => new Error(redactSecrets(errorMessage(error)));

/** The reason for skipping a part, or the error of a part that failed. */
type Omission = string | Error;

const isOmission = (outcome: unknown): outcome is Omission => typeof outcome === 'string' || outcome instanceof Error;

function toGap(part: string, outcome: Omission | DiagnosticResult): BundleGap {
  if (typeof outcome === 'string') return { part, reason: outcome };
  if (outcome instanceof Error) return { part, reason: outcome.message, isFailure: true };
  return { part, reason: outcome.headline, isFailure: outcome.isIncomplete };
}
