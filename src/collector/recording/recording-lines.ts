import type { Content } from '../../system/input/contents.ts';
import { InputError, whyUnread } from '../../system/input/input-error.ts';
import { linesOf } from '../../system/input/lines.ts';
import { isText, textOf } from '../../system/input/text.ts';

/** The JSON of a line, and its number, counted from 1. */
export type RecordedLine = { readonly number: number; readonly value: unknown };

/** The file is something else than a recording. */
export class NoRecording extends Error {}

const longestLine = 64 * 1024 * 1024;

/** What people add by hand: empty lines, comments, the fence of Markdown. */
const isRemark = /^\s*(?:$|#|\/\/|```)/;

/**
 * The lines of one file of a recording. An incomplete last line is where the writer stopped. A truncated compressed file
 * ends with `onCut`. Lines for which `skip` returns true are not parsed.
 */
export async function* recordedLines(
  { name, beginning, kind, bytes }: Content,
  onCut?: () => void,
  skip?: (text: string) => boolean,
): AsyncGenerator<RecordedLine, void> {
  // After a loss of power a file may end in zeros.
  if (kind === undefined && !isText(beginning.subarray(0, 16)))
    throw new NoRecording(`${name}: not an etcdoc recording: it is not text`);
  let [number, given] = [0, 0];
  try {
    for await (const { texts, isUnended } of linesOf(textOf(bytes), longestLine))
      for (const text of texts) {
        number += 1;
        if (text.length > longestLine)
          throw new NoRecording(`${name} line ${number}: longer than 64 MiB, so not a recording`);
        if (isRemark.test(text) || (given > 0 && skip?.(text))) continue;
        const value = jsonIn(text);
        if (value !== undefined) yield { number, value };
        else if (given === 0) throw new NoRecording(`${name} line ${number}: ${whyNoHeader(text, beginning)}`);
        else if (!isUnended) throw new Error(`${name} line ${number}: not JSON: ${lineCure}`);
        given += 1;
      }
  } catch (error) {
    if (error instanceof InputError && error.fault === 'cut' && given > 0) return onCut?.();
    if (!(error instanceof InputError || 'code' in (error as Error))) throw error;
    throw unreadable(name, error);
  }
}

export const unreadable = (name: string, cause: unknown): Error =>
  new Error(`cannot read the recording ${name}: ${whyUnread(cause)}`, { cause });

/** What to do about a line that is not as the recorder wrote it. */
export const lineCure = 'it was edited or damaged: use the unmodified recording, or delete this line';

function jsonIn(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

function whyNoHeader(line: string, beginning: Buffer): string {
  if (line.trim() === '[') return asArray;
  if (line.trim() === '{' && beginning.includes('etcdoc/recording/'))
    return 'its JSON spans several lines: compact it with jq -c . FILE > NEW';
  if (/^(?:etcd|go|process)_\w+[{ ]/.test(line))
    return 'not an etcdoc recording, but a /metrics page: create a recording with etcdoc record FILE';
  return 'not JSON, so not an etcdoc recording';
}

export const asArray = "it is a JSON array, but a recording has one object per line: jq -c '.[]' FILE > NEW";
