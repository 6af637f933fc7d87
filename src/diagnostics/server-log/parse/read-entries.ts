import { linesOf } from '../../../system/input/lines.ts';
import { readLine, timeOf } from '../line.ts';
import { isCutOff, longestLine } from '../lines.ts';
import type { LogEntry } from './log-entry.ts';

/** What is known of a log beside its text. */
export type LogOrigin = {
  /** When it was last written, wall ms. */
  readonly changedAt?: number | undefined;
  /** Whether this host wrote it, so that a time without a zone may be in the zone of this host. */
  readonly isOfHost: boolean;
};

/** Gives each line of one log to `take`, in the order of the text. Returns what it had to fill in, such as a year, in sentences. */
export async function readEntries(
  text: AsyncIterable<string>,
  _origin: LogOrigin,
  take: (entry: LogEntry) => void,
): Promise<readonly string[]> {
  let lineNumber = 0;
  for await (const { texts } of linesOf(text, longestLine))
    for (const one of texts) {
      lineNumber += 1;
      const line = readLine(one);
      const [, program, said = one] = /\s([\w.-]+)(?:\[\d+\])?: (.*)$/.exec(one) ?? [];
      if (line !== undefined) take({ kind: 'etcd', line });
      else if (isCutOff(one)) take({ kind: 'unread', why: 'cut', lineNumber });
      else take({ kind: 'other', text: said, program, at: timeOf(one) });
    }
  return [];
}
