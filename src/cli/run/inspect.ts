import { statSync } from 'node:fs';
import { inspectPath } from '../../inspect/inspect.ts';
import { createBundleScan, scanBundleDirectory, tapSavedOutput } from '../../inspect/saved/collect.ts';
import { suggestNearbyPaths } from '../../inspect/suggest-paths.ts';
import type { ColorChoice } from '../../model/core/option-values.ts';
import { assessInspection } from '../../model/files/assess.ts';
import { compareFiles } from '../../model/files/compare.ts';
import { levelsToExitCode } from '../../model/summary/verdict.ts';
import { colorizeReport } from '../../report/colorize.ts';
import {
  formatFileComparison,
  formatInspectJson,
  formatInspectReport,
  type InspectedFile,
} from '../../report/files/inspect-report.ts';
import { getErrnoCode } from '../../system/errno.ts';
import { standardInput } from '../../system/input/open-file.ts';
import { cleanLines } from '../../text/clean.ts';
import { UsageError } from '../../text/errors.ts';
import { quoteShellArg } from '../../util/strings.ts';
import { print } from '../process/standard-output.ts';
import { shouldUseColor } from './color.ts';
import type { ScannedPath } from './inspect-saved.ts';
import { openProgress } from './progress.ts';

export type InspectFlags = {
  readonly output: 'text' | 'json';
  readonly verbose?: boolean | undefined;
  readonly walDir?: string | undefined;
  readonly color: ColorChoice;
};

export async function runInspectCommand(paths: readonly string[], flags: InspectFlags): Promise<number> {
  if (flags.walDir !== undefined && paths.length > 1)
    throw new UsageError('--wal-dir', 'it applies to a single data directory', 'pass one path');
  for (const path of [...paths, flags.walDir]) if (path !== undefined) checkExists(path);
  const verbose = flags.verbose === true;
  const inputs = await scanPaths(paths, flags.walDir);
  const saved = inputs.some(({ scan }) => scan.texts.length > 0)
    ? (await import('./inspect-saved.ts')).reportSavedOutput(inputs, verbose)
    : undefined;
  const files = (saved?.rest ?? inputs).map(assessPath);
  const comparison = files.length > 1 ? compareFiles(files) : undefined;
  const levels = [...files.map(({ assessment }) => assessment.level), ...(saved?.levels ?? [])];
  // Exit code 0 requires that every file could be assessed.
  const exitCode = levelsToExitCode(levels) || ([...levels, comparison?.level].includes('unknown') ? 3 : 0);
  if (flags.output === 'json') {
    await print(formatInspectJson(files, comparison, Date.now(), exitCode, saved?.json));
    return exitCode;
  }
  const detailed = comparison === undefined || verbose ? files : [];
  const sections = [
    saved?.text,
    comparison && formatFileComparison(comparison),
    ...detailed.map(({ inspection, assessment }) => formatInspectReport(inspection, assessment, { verbose })),
  ];
  const report = cleanLines(sections.filter(Boolean).join('\n'));
  await print(shouldUseColor(flags.color) ? colorizeReport(report) : report);
  return exitCode;
}

function checkExists(path: string): void {
  if (path === standardInput) {
    if (process.stdin.isTTY) throw new UsageError('standard input is a terminal', 'pipe a snapshot into it');
    return;
  }
  try {
    statSync(path);
  } catch (error) {
    // A path in an unreadable directory is not missing. The report explains why its state is unknown.
    if (getErrnoCode(error) !== 'EACCES') throw new UsageError(path, 'no such file or directory', 'check the path');
  }
}

async function scanPaths(paths: readonly string[], walDir: string | undefined): Promise<ScannedPath[]> {
  const { trackRead, clear } = openProgress();
  const inputs: ScannedPath[] = [];
  try {
    for (const path of paths) {
      const [scan, onProgress] = [createBundleScan(), trackRead(path)];
      const inspection = await inspectPath(path, {
        walDir,
        onProgress,
        tap: (files) => tapSavedOutput(files, path, scan),
      });
      if (inspection === undefined && walDir === undefined) await scanBundleDirectory(path, scan, onProgress);
      if (walDir !== undefined && inspection !== undefined && inspection.kind !== 'member')
        throw new UsageError('--wal-dir', 'it applies to a data directory', `${path} is not one`);
      inputs.push({ path, inspection, scan });
    }
  } finally {
    clear();
  }
  return inputs;
}

function assessPath({ path, inspection, scan }: ScannedPath): InspectedFile {
  if (inspection !== undefined) return { inspection, assessment: assessInspection(inspection) };
  const command = `etcdoc diagnose logs --log-file ${quoteShellArg(path)}`;
  const advice = scan.hasLogs
    ? `it contains only etcd logs: ${command}`
    : 'it contains no etcd files: pass a data directory, a WAL directory, a database, a snapshot or saved output';
  const error = new UsageError(path, suggestNearbyPaths(path, 'etcdoc inspect', { several: true }) ?? advice);
  throw Object.assign(error, { command });
}
