import { isMinorFinding } from '../../../tools/inspect/model/saved/findings.ts';
import type { ReportPart } from '../../../tools/inspect/report/combined-report.ts';
import { formatSavedDetails, toSavedJson } from '../../../tools/inspect/report/saved-report.ts';
import { assessSavedOutput } from '../../../tools/inspect/saved/assess.ts';
import type { BundleScan } from '../../../tools/inspect/saved/collect.ts';

export type SavedPart = ReportPart & {
  /** The files that it is based on. */
  readonly files: readonly string[];
  readonly hasAlarmList: boolean;
  readonly hasClientErrors: boolean;
  /** Whether its first finding can explain failed or slow requests. */
  readonly canBeCause: boolean;
  /** Whether all of it was read and shows no problem, but too little to confirm health. */
  readonly lacksOnlyHealth: boolean;
};

type SavedContext = {
  /** Returns the arguments that contain these files. */
  readonly findPaths: (files: readonly string[]) => readonly string[];
  readonly logPaths: readonly string[];
  readonly paths: readonly string[];
  readonly unread: readonly string[];
};

/** Assesses the saved output of all paths together. Returns undefined if there is none. */
export function buildSavedPart(
  { texts }: BundleScan,
  { findPaths, logPaths, paths, unread }: SavedContext,
  isVerbose: boolean,
): SavedPart | undefined {
  const result = assessSavedOutput(texts);
  if (result === undefined) return undefined;
  const { level, isIncomplete, headline, steps, files } = result;
  const used = findPaths(files);
  const skippedPaths = paths.filter((path) => !used.includes(path) && !logPaths.includes(path));
  // Scripts read the level and the gaps of this entry, and not the verdict on all parts.
  const json = toSavedJson({
    ...(unread.length === 0 ? result : (assessSavedOutput(texts, unread) ?? result)),
    paths: used,
    logPaths,
    skippedPaths,
  });
  return {
    title: 'Saved output',
    level,
    headline: `${headline}.`,
    isIncomplete,
    steps,
    details: formatSavedDetails(result, isVerbose),
    json: [json],
    claims: result.claims,
    files,
    hasAlarmList: result.hasAlarmList,
    hasClientErrors: result.clientErrors.length > 0,
    canBeCause: result.findings[0] !== undefined && !isMinorFinding(result.findings[0]),
    lacksOnlyHealth: level === 'unknown' && result.isFullyRead && result.questions.length === 0,
  };
}
