import { shellWord } from '../../model/commands/command-line.ts';
import type { ListFormat } from '../../report/files/list-text.ts';
import { paragraph } from '../../report/paragraph.ts';
import { clean, type PrintableText } from '../../text/clean.ts';
import { errorMessage, UsageError } from '../../text/errors.ts';
import { print, printError } from '../process/standard-output.ts';

type List<Row> = {
  readonly pages: AsyncIterable<readonly Row[]> | Iterable<readonly Row[]>;
  /** What `--after` calls a row. */
  readonly nameOf: (row: Row) => string;
  /** Asked at the end, with the number of rows. */
  readonly notes: (count: number) => readonly string[];
  readonly problem: () => string | undefined;
};

/** Which part of a list is printed: `limit` rows, behind the one that is named `after`. */
type Part = { readonly after?: string | undefined; readonly limit?: number | undefined };

/** Prints a list as it comes, until nobody reads it, and gives the exit code. What is no row goes to stderr. */
export async function printList<Row>(list: List<Row>, format: ListFormat<Row>, part: Part): Promise<number> {
  const { limit = Number.POSITIVE_INFINITY } = part;
  let head = format.head;
  /** Wrong usage may show only when the list is read: then nothing is printed. */
  const put = async (text: PrintableText): Promise<boolean> => {
    const isRead = (await print(head)) && (await print(text));
    head = clean('');
    return isRead;
  };
  let count = 0;
  let last: string | undefined;
  let hasMore = false;
  let failure: string | undefined;
  try {
    for await (const page of behind(list, part.after)) {
      const rows = page.slice(0, limit - count);
      const final = rows.at(-1);
      if (final !== undefined) {
        if (!(await put(format.rows(rows, count)))) return 0;
        count += rows.length;
        last = list.nameOf(final);
      }
      hasMore = rows.length < page.length;
      if (hasMore) break;
    }
  } catch (error) {
    if (error instanceof UsageError) throw error;
    failure = errorMessage(error);
  }
  const after = hasMore || failure !== undefined ? last : undefined;
  const problem = failure ?? list.problem();
  const notes = problem !== undefined && count === 0 ? [] : list.notes(count);
  if (!(await put(format.end({ count, after, problem, notes })))) return 0;
  for (const note of notes) process.stderr.write(paragraph(note));
  if (problem !== undefined) printError(`the list is incomplete: ${problem}`);
  if (after !== undefined) process.stderr.write(`To continue: --after ${clean(shellWord(after))}\n`);
  return problem === undefined ? 0 : 3;
}

async function* behind<Row>({ pages, nameOf }: List<Row>, after: string | undefined): AsyncGenerator<readonly Row[]> {
  let isBehind = after === undefined;
  for await (const page of pages) {
    const at: number = isBehind ? -1 : page.findIndex((row) => nameOf(row) === after);
    isBehind ||= at >= 0;
    if (isBehind) yield page.slice(at + 1);
  }
  if (!isBehind)
    throw new UsageError('--after', `${after} is not in this list`, 'pass the last key of the previous page');
}
