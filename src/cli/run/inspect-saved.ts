import { assessSavedOutput } from '../../inspect/saved/assess.ts';
import type { BundleScan } from '../../inspect/saved/collect.ts';
import type { Inspection } from '../../model/files/inspection.ts';
import { formatSavedReport, toSavedJson } from '../../report/files/saved-report.ts';

/** `inspection` is undefined for a directory without etcd's data. */
export type ScannedPath = {
  readonly path: string;
  readonly inspection: Inspection | undefined;
  readonly scan: BundleScan;
};

/** Assesses the saved output of all paths together. `rest` has the paths that still need their own report. */
export function reportSavedOutput(inputs: readonly ScannedPath[], isVerbose: boolean) {
  const scans = inputs.map(({ scan }) => scan);
  const result = assessSavedOutput(
    scans.flatMap(({ texts }) => texts),
    scans.flatMap(({ gaps }) => gaps),
  );
  if (result === undefined) return undefined;
  const used = inputs.filter(({ scan }) => scan.texts.some(({ name }) => result.files.includes(name)));
  // Backup scripts put a member list next to the snapshot. That must not change the verdict on the backup.
  if (used.every(needsOwnReport) && result.level !== 'critical') return undefined;
  const rest = inputs.filter(needsOwnReport);
  const toPaths = (selected: readonly ScannedPath[]) => selected.map(({ path }) => path);
  const report = {
    ...result,
    paths: toPaths(used),
    logPaths: toPaths(inputs.filter(({ scan }) => scan.hasLogs)),
    skippedPaths: toPaths(inputs.filter((input) => !used.includes(input) && !rest.includes(input))),
  };
  const levels = result.gaps.length > 0 ? [result.level, 'unknown' as const] : [result.level];
  return { rest, levels, json: toSavedJson(report), text: formatSavedReport(report, isVerbose) };
}

function needsOwnReport({ inspection, scan }: ScannedPath): boolean {
  if (inspection === undefined) return false;
  return inspection.kind !== 'unread' || scan.hasData || (scan.texts.length === 0 && !scan.hasOtherText);
}
