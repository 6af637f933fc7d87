import { isConfigFile } from '../../../etcd/files/list-folder.ts';
import {
  hasAlarmListName,
  isLikelySavedOutput,
  type SavedFile,
  type SavedText,
} from '../../../logs/parse/detect-output.ts';
import { createHoleTest, zeroedTextReason } from '../../../system/input/text.ts';

/** The saved output among the files that were read. */
export type BundleScan = {
  readonly texts: SavedText[];
  /** Names each file whose output did not fit in memory. */
  readonly gaps: Set<string>;
  charsLeft: number;
};

const maxFileChars = 16 * 2 ** 20;

export const createBundleScan = (): BundleScan => ({ texts: [], gaps: new Set(), charsLeft: 4 * maxFileChars });

/** Returns a function that searches each chunk of a file, and keeps the text from the first output on. */
export function collectSavedOutput({ name, entry, head }: SavedFile & { readonly head?: Buffer }, scan: BundleScan) {
  if (isConfigFile(entry ?? '')) return undefined;
  if (head?.length === 0) addEmptyFile({ name, entry }, scan);
  const saved = { name, entry, text: '', firstLine: 1 };
  let [openLine, isKept] = ['', false];
  const testHole = createHoleTest();
  let hasHole = false;
  return (raw: string): void => {
    const chunk = raw.replaceAll('\0', '');
    const lines = openLine + chunk;
    openLine = lines.slice(lines.lastIndexOf('\n') + 1).slice(-4096);
    const hasOutput = () => isLikelySavedOutput(lines, entry ?? name);
    if (scan.charsLeft <= 0 || saved.text.length > maxFileChars) {
      if (hasOutput()) scan.gaps.add(`${name}: there is too much saved output to read it all: pass a part of it`);
      return;
    }
    if (!isKept && hasOutput()) {
      isKept = true;
      scan.texts.push(saved);
      scan.charsLeft -= saved.text.length;
    }
    hasHole ||= testHole(raw);
    if (hasHole && isKept) scan.gaps.add(`${name}: ${zeroedTextReason}`);
    if (isKept) scan.charsLeft -= chunk.length;
    else if (saved.text.length > 2 ** 16) {
      // The text right before the first output is kept, because it can have the command or the start of a page.
      saved.firstLine += saved.text.match(/\n/g)?.length ?? 0;
      saved.text = lines.slice(0, -chunk.length);
    }
    saved.text += chunk;
  };
}

/** Only its name can say that an empty file is an empty list or a failed command. */
export function addEmptyFile({ name, entry }: SavedFile, scan: BundleScan): void {
  const path = entry ?? name;
  if (hasAlarmListName(path) || isLikelySavedOutput('', path)) scan.texts.push({ name, entry, text: '' });
}
