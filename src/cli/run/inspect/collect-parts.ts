import { normalize } from 'node:path';
import { isPresent } from '../../../model/core/step.ts';
import { wrapSteps } from '../../../report/text-layout.ts';
import { getInputName } from '../../../system/input/input-files.ts';
import type { InspectedFile } from '../../../tools/inspect/model/assess.ts';
import { assessInspection } from '../../../tools/inspect/model/assess.ts';
import type { FileComparison } from '../../../tools/inspect/model/compare.ts';
import { findContradictions } from '../../../tools/inspect/model/contradictions.ts';
import type { Inspection, UnreadableFile } from '../../../tools/inspect/model/inspection.ts';
import type { ReportPart } from '../../../tools/inspect/report/combined-report.ts';
import { capitalize } from '../../../util/strings.ts';
import { buildDataPart } from './data-part.ts';
import type { Inputs, OpenedPath } from './read-inputs.ts';
import type { RecordingPart } from './recording-part.ts';
import type { TextResults } from './text-readers.ts';

export type CollectedParts = {
  /** In the order of the JSON output. */
  readonly parts: readonly ReportPart[];
  /** The same parts, with those first that are more likely to name the cause. */
  readonly ranked: readonly ReportPart[];
  readonly comparison: FileComparison | undefined;
  readonly unread: readonly string[];
  readonly skipped: readonly string[];
};

/** Turns what the readers found into the parts of one report, and accounts for every file. */
export async function collectParts(
  inputs: Inputs,
  paths: readonly string[],
  isVerbose: boolean,
): Promise<CollectedParts> {
  const texts = await inputs.texts.finish();
  const { log, saved } = await assessTexts(inputs, texts, paths, isVerbose);
  const { recordings } = texts;
  const reports: (ReportPart | undefined)[] = [];
  for (const report of texts.reports)
    reports.push((await import('./report-part.ts')).buildReportPart(report, log?.level));
  const textParts = [saved, log, ...recordings, ...reports].filter(isPresent);
  const used = new Set([...texts.used, ...(log?.files ?? []), ...(saved?.files ?? [])]);
  const reported = inputs.opened.filter((path) => needsDataReport(path, texts, used, textParts.length > 0));
  const files = reported.map((path) => assessPath(path, texts));
  const data = buildDataPart(files, isVerbose);
  const parts = [data, ...textParts].filter(isPresent);
  const conflicts = buildConflictParts(parts);
  const unused = [...texts.files.keys()].filter((name) => !used.has(name));
  const unreadLogs = listUnreadLogs(unused, texts, paths);
  const isReported = (name: string) => files.some(({ inspection }) => isInPath(name, inspection.path, texts));
  // The report on a damaged snapshot already has the error of its archive.
  const damaged = files.flatMap(({ inspection, assessment }) => (assessment.level === 'critical' ? inspection : []));
  const errors = inputs.opened.flatMap(({ inspection, error }) => (damaged.includes(inspection) ? [] : (error ?? [])));
  return {
    parts: [...parts, ...conflicts],
    ranked: [
      data,
      ...recordings,
      ...(log?.isSymptom && saved?.canBeCause ? [saved, log] : [log, saved]),
      ...conflicts,
      ...reports,
    ].filter(isPresent),
    comparison: data?.comparison,
    unread: [
      ...new Set([...texts.unread, ...errors]),
      ...[...unreadLogs].map(
        (name) =>
          `${name}: a part of it could be from any program: if it is etcd's log, pass it alone to etcdoc diagnose logs`,
      ),
    ],
    skipped: unused.filter((name) => !unreadLogs.has(name) && !isReported(name)),
  };
}

async function assessTexts(inputs: Inputs, texts: TextResults, paths: readonly string[], isVerbose: boolean) {
  const findPaths = (names: readonly string[]) =>
    paths.filter((path) => names.some((name) => isInPath(name, path, texts)));
  const {
    opened,
    texts: { scan },
  } = inputs;
  const unread = [...texts.unread, ...opened.flatMap(({ error }) => error ?? [])];
  const context = { findPaths, paths, logPaths: findPaths(texts.log?.read.etcdLogs ?? []), unread };
  const saved =
    scan.texts.length === 0 ? undefined : (await import('./saved-part.ts')).buildSavedPart(scan, context, isVerbose);
  const dataPaths = findPaths(opened.flatMap(({ inspection, hasData }) => (hasData ? inspection.path : [])));
  const log =
    texts.log &&
    (await import('./log-part.ts')).buildLogPart(texts.log, {
      paths,
      isAlone: saved === undefined && texts.recordings.length + texts.reports.length + dataPaths.length === 0,
      areAlarmsKnown: saved?.hasAlarmList === true || texts.recordings.some(({ level }) => level !== 'unknown'),
      hasClientErrors: saved?.hasClientErrors === true,
      latency: findOwnRecording(texts.recordings, context.logPaths, texts.log.read.lastAt)?.latency,
    });
  // Backup scripts put a member list next to the snapshot. It says nothing about health, and is not meant to.
  const isBackupNote = saved?.lacksOnlyHealth && findPaths(saved.files).every((path) => dataPaths.includes(path));
  return { log, saved: isBackupNote ? undefined : saved };
}

/**
 * Lists the unread files that should be etcd's log. Other Go programs have the same format, so the format counts only
 * if the user named the file, or if no other log is etcd's.
 */
function listUnreadLogs(unused: readonly string[], { files, log }: TextResults, paths: readonly string[]): Set<string> {
  const named = new Set(paths.map(getInputName));
  const similar = log?.read.unconfirmed.filter((name) => named.has(name) || log.read.lines === 0) ?? [];
  return new Set([...unused.filter((name) => files.get(name)?.isExpectedLog), ...similar]);
}

/** Whether a file is a path itself, or is in that archive or folder. */
function isInPath(name: string, path: string, { diskPaths }: TextResults): boolean {
  const diskPath = diskPaths.get(name) ?? name;
  const folder = `${normalize(path).replace(/\/$/, '')}/`;
  return diskPath === path || folder === './' || diskPath.startsWith(folder);
}

/** A path without etcd data gets a report that says what it is, unless another reader has made sense of the input. */
function needsDataReport(
  { inspection: { path }, hasData }: OpenedPath,
  texts: TextResults,
  used: ReadonlySet<string>,
  hasOtherParts: boolean,
): boolean {
  if (hasData) return true;
  if ([...used].some((name) => isInPath(name, path, texts))) return false;
  return !hasOtherParts || texts.files.get(getInputName(path))?.isText !== true;
}

function assessPath({ inspection: found, hasData }: OpenedPath, texts: TextResults): InspectedFile {
  // Only the name of an empty or foreign file can say that it was meant to be a snapshot.
  const why = hasData || found.kind !== 'unread' ? undefined : explainUnusedFile(found, texts);
  const inspection: Inspection = why === undefined ? found : { path: found.path, kind: 'unread', why };
  return { inspection, assessment: assessInspection(inspection) };
}

function explainUnusedFile(
  { path, why }: Inspection & { kind: 'unread' },
  texts: TextResults,
): UnreadableFile | undefined {
  if (texts.files.get(getInputName(path))?.isEmpty) {
    const step =
      'If a command printed nothing, repeat it with 2>&1. etcdctl alarm list prints nothing if there is no alarm.';
    return { broken: false, text: 'The input is empty.', steps: [step] };
  }
  if (why.fileType === undefined) return undefined;
  const step =
    "Pass etcd's log, the output of etcdctl, a metrics page, a recording, a snapshot or a data directory, as saved on the host.";
  if (texts.log?.read.related.some((name) => isInPath(name, path, texts)))
    return {
      ...why,
      text: 'It mentions etcd, but has no failure that etcdoc recognizes and no proof of health.',
      steps: [step],
    };
  return { ...why, text: `Nothing about etcd was found in it: it is ${why.fileType}.`, steps: [step] };
}

/** Each reader reports the contradictions among its own files. */
function buildConflictParts(parts: readonly ReportPart[]): ReportPart[] {
  const claims = parts.flatMap(({ claims = [] }) => (findContradictions(claims).length > 0 ? [] : claims));
  return findContradictions(claims).map(({ id, severity: level, text, steps = [] }) => ({
    title: 'Contradiction',
    level,
    headline: `${capitalize(text)}.`,
    steps,
    details: wrapSteps(steps, 'do    '),
    json: [
      {
        path: claims[0]?.source,
        kind: 'contradiction',
        contradiction: { id, claims },
        judgement: { level, headline: `${capitalize(text)}.`, steps },
      },
    ],
  }));
}

/** A bundle is written within this time. */
const maxBundleMs = 600_000;

/** The recording from the archive or folder of the logs, if it covers their end. */
function findOwnRecording(recordings: readonly RecordingPart[], logPaths: readonly string[], logEnd = 0) {
  const [only, ...others] = recordings;
  const isOwn =
    only && others.length === 0 && logPaths.every((path) => path === only.path || only.path.startsWith(path));
  return isOwn && logEnd < only.latency.at + maxBundleMs ? only : undefined;
}
