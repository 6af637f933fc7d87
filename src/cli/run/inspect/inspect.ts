import { statSync } from 'node:fs';
import type { ColorChoice } from '../../../model/core/option-values.ts';
import { colorizeReport } from '../../../report/colorize.ts';
import { getErrnoCode } from '../../../system/errno.ts';
import { standardInput } from '../../../system/input/open-file.ts';
import { UsageError } from '../../../text/errors.ts';
import { decideFilesVerdict } from '../../../tools/inspect/model/verdict.ts';
import { formatCombinedJson, formatCombinedReport } from '../../../tools/inspect/report/combined-report.ts';
import { isSnapDirectory, suggestNearbyPaths } from '../../../tools/inspect/suggest-paths.ts';
import { print } from '../../process/standard-output.ts';
import { shouldUseColor } from '../color.ts';
import { openProgress } from '../progress.ts';
import { collectParts } from './collect-parts.ts';
import { readInputs } from './read-inputs.ts';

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
  const isVerbose = flags.verbose === true;
  const { trackRead, trackRecording, clear } = openProgress();
  const inputs = await readInputs(paths, { walDir: flags.walDir, trackRead, trackRecording }).finally(clear);
  const { parts, ranked, comparison, unread, skipped } = await collectParts(inputs, paths, isVerbose);
  const report = { ...decideFilesVerdict(ranked, unread.length), unread, skipped };
  if (flags.output === 'json') await print(formatCombinedJson(report, parts, comparison, Date.now()));
  else {
    const text = formatCombinedReport(report, isVerbose);
    await print(shouldUseColor(flags.color) ? colorizeReport(text) : text);
  }
  return report.exitCode;
}

function checkExists(path: string): void {
  if (path === standardInput) {
    if (process.stdin.isTTY) throw new UsageError('standard input is a terminal', 'pipe a file into it');
    return;
  }
  try {
    statSync(path);
  } catch (error) {
    // A path in an unreadable directory is not missing. The report explains why its state is unknown.
    if (getErrnoCode(error) !== 'EACCES') throw new UsageError(path, 'no such file or directory', 'check the path');
  }
  // Its database alone would pass, although the member also needs its WAL.
  if (isSnapDirectory(path)) throw new UsageError(path, suggestNearbyPaths(path, 'etcdoc inspect') ?? '');
}
