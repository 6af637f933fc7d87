import type { SavedText } from '../../../logs/parse/detect-output.ts';
import { assessSavedCluster, type SavedAssessment } from '../model/saved/assess.ts';
import { buildSavedCluster } from './build-sample.ts';
import { parseSavedFiles } from './parse-file.ts';

/** `files` has the names of the files that were used. The texts are not sanitized yet. */
export type SavedOutputResult = SavedAssessment & { readonly files: readonly string[]; readonly isFullyRead: boolean };

/**
 * Runs the checks on saved output of one cluster. Returns undefined if no file has any. `gaps` describes input that the
 * caller could not read, which rules out the level `ok`. Import this lazily, because it loads all checks.
 */
export function assessSavedOutput(
  texts: readonly SavedText[],
  gaps: readonly string[] = [],
): SavedOutputResult | undefined {
  const records = parseSavedFiles(texts);
  if (records.length === 0) return undefined;
  const files = [...new Set(records.map(({ file }) => file))];
  const isFullyRead = records.every(({ kind }) => kind !== 'gap');
  return { ...assessSavedCluster(buildSavedCluster(records, gaps)), files, isFullyRead };
}
