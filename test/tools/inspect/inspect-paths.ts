import { collectParts } from '../../../src/cli/run/inspect/collect-parts.ts';
import { readInputs } from '../../../src/cli/run/inspect/read-inputs.ts';
import { decideFilesVerdict } from '../../../src/tools/inspect/model/verdict.ts';

export async function inspect(...paths: string[]) {
  const inputs = await readInputs(paths, { walDir: undefined, trackRecording: () => {}, trackRead: () => () => {} });
  const { ranked, unread, skipped } = await collectParts(inputs, paths, false);
  return { ...decideFilesVerdict(ranked, unread.length), unread, skipped };
}
