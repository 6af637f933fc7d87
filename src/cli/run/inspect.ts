import { statSync } from 'node:fs';
import { inspectPath } from '../../inspect/inspect.ts';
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
import { cleanLines, type PrintableText } from '../../text/clean.ts';
import { UsageError } from '../../text/errors.ts';
import { print } from '../process/standard-output.ts';
import { shouldUseColor } from './color.ts';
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
  const files = await inspectPaths(paths, flags.walDir);
  const comparison = files.length > 1 ? compareFiles(files) : undefined;
  const levels = files.map(({ assessment }) => assessment.level);
  // Exit code 0 requires that every file could be assessed.
  const exitCode = levelsToExitCode(levels) || ([...levels, comparison?.level].includes('unknown') ? 3 : 0);
  if (flags.output === 'json') {
    await print(formatInspectJson(files, comparison, Date.now(), exitCode));
    return exitCode;
  }
  const verbose = flags.verbose === true;
  const show = (text: PrintableText) => print(shouldUseColor(flags.color) ? colorizeReport(text) : text);
  if (comparison) await show(formatFileComparison(comparison));
  if (comparison === undefined || verbose)
    for (const { inspection, assessment } of files) {
      if (comparison) await print(cleanLines('\n'));
      await show(formatInspectReport(inspection, assessment, { verbose }));
    }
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

async function inspectPaths(paths: readonly string[], walDir: string | undefined): Promise<InspectedFile[]> {
  const { trackRead, clear } = openProgress();
  const files: InspectedFile[] = [];
  try {
    for (const path of paths) {
      const inspection = await inspectPath(path, { walDir, onProgress: trackRead(path) });
      if (inspection === undefined)
        throw new UsageError(
          path,
          suggestNearbyPaths(path, 'etcdoc inspect', { several: true }) ??
            'it contains no etcd files: pass a data directory, a WAL directory, a database or a snapshot',
        );
      if (walDir !== undefined && inspection.kind !== 'member')
        throw new UsageError('--wal-dir', 'it applies to a data directory', `${path} is not one`);
      files.push({ inspection, assessment: assessInspection(inspection) });
    }
  } finally {
    clear();
  }
  return files;
}
