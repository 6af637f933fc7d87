import { copyOf } from './around.ts';
import { createLayout, type TextReader } from './layout.ts';
import type { LogEntry } from './log-entry.ts';
import { programOf } from './programs.ts';
import { createSettler } from './settle.ts';
import { createTimes, type LogOrigin } from './times.ts';
import { createUnwrapper } from './unwrap.ts';

export type { LogOrigin };

/**
 * Gives each line of one log to `take`, in the order of the text; when the text fails, all up to there. Returns what it had to fill in, such as a
 * year, in sentences.
 */
export async function readEntries(
  text: AsyncIterable<string>,
  origin: LogOrigin,
  take: (entry: LogEntry) => void,
): Promise<readonly string[]> {
  const reader = createEntryReader(origin, take);
  try {
    for await (const piece of text) reader.write(piece);
  } finally {
    reader.end();
  }
  return reader.notes();
}

/** The same for one who has the pieces at hand. A text is parted into records, they are unwrapped, and what is inside is settled. */
export function createEntryReader(
  origin: LogOrigin,
  take: (entry: LogEntry) => void,
): TextReader & { readonly notes: () => readonly string[] } {
  const times = createTimes(origin);
  const names = { programOf: remembered(programOf), sourceOf: remembered((name) => name) };
  const settler = createSettler(times, names, take);
  const layout = createLayout(createUnwrapper(names.programOf, settler.add));
  return {
    write: layout.write,
    end() {
      layout.end();
      settler.end();
    },
    notes: times.notes,
  };
}

const mostNames = 1000;

/** A log has few names and many lines. */
function remembered<Value>(make: (name: string) => Value): (name: string) => Value {
  const known = new Map<string, Value>();
  return (name) => {
    const found = known.get(name);
    if (found !== undefined) return found;
    if (known.size >= mostNames) known.clear();
    const copy = copyOf(name);
    const value = make(copy);
    known.set(copy, value);
    return value;
  };
}
