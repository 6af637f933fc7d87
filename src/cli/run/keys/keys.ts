import { escapeKey, expandKeyPrefixes, unescapeKey } from '../../../etcd/files/keys.ts';
import type { KeyOrder } from '../../../model/core/option-values.ts';
import { wrapParagraph } from '../../../report/text-layout.ts';
import { clean, type PrintableText } from '../../../text/clean.ts';
import { errorMessage, UsageError } from '../../../text/errors.ts';
import { redactSecrets } from '../../../text/secrets.ts';
import { isDecodedBucket } from '../../../tools/inspect/keys/bucket-details.ts';
import type { KeyListQuery } from '../../../tools/inspect/keys/key-table.ts';
import { listBucketEntries, listBuckets, listKeysInFile } from '../../../tools/inspect/keys/list-keys.ts';
import { openDatabase } from '../../../tools/inspect/keys/open-database.ts';
import type { BucketEntry, BucketSummary, KeyList, ListedKey } from '../../../tools/inspect/model/key-list.ts';
import {
  createJsonListFormat,
  createTextListFormat,
  keyListColumns,
  type ListFormat,
} from '../../../tools/inspect/report/list-formats.ts';
import { formatInteger, joinNames } from '../../../util/format.ts';
import { quoteShellArg } from '../../../util/strings.ts';
import { resolveDatabaseFlag } from '../../options/database-flag.ts';
import { isSubcommandWord } from '../../options/etcdctl-hints.ts';
import type { ConnectionFlags } from '../../options/shared-flags.ts';
import { print, printError } from '../../process/standard-output.ts';
import { openProgress } from '../progress.ts';

export type KeysFlags = ConnectionFlags & {
  readonly output: 'text' | 'json';
  readonly file?: string | undefined;
  readonly long?: boolean | undefined;
  readonly sort: KeyOrder;
  readonly limit?: number | undefined;
  readonly after?: string | undefined;
  readonly deleted?: boolean | undefined;
  readonly buckets?: boolean | undefined;
  readonly bucket?: string | undefined;
};

type PagedList<Row> = {
  readonly pages: AsyncIterable<readonly Row[]> | Iterable<readonly Row[]>;
  /** The name that `--after` matches. */
  readonly getName: (row: Row) => string;
  /** Called at the end with the number of rows. */
  readonly getNotes: (count: number) => readonly string[];
  readonly problem: () => string | undefined;
};

type ListRange = { readonly after?: string | undefined; readonly limit?: number | undefined };

const versionsNote =
  "A running etcd does not report the number or size of a key's versions. Use a snapshot: etcdoc keys --long --file FILE.";

export async function runKeysCommand(prefix: string | undefined, flags: KeysFlags): Promise<number> {
  const { sort: order, after } = flags;
  const file = flags.file === undefined ? undefined : resolveDatabaseFlag(flags.file);
  if (file !== undefined && (flags.buckets || flags.bucket !== undefined)) return printBuckets(file, flags);
  const isLong = flags.long === true || order !== 'key';
  const query: KeyListQuery = {
    prefixes: expandKeyPrefixes(prefix ?? '').map(unescapeKey),
    after: order === 'key' && after !== undefined ? unescapeKey(after) : undefined,
    order,
  };
  const { show, trackRead, clear } = openProgress();
  if (file !== undefined) {
    const progress = trackRead(file);
    const list = await listKeysInFile(file, { ...query, withDeleted: flags.deleted === true }, progress).finally(clear);
    return printKeys(list, query, isLong ? 'file' : 'names', flags);
  }
  const { withClusterKeys } = await import('./cluster-keys.ts');
  const onProgress = (keys: number | undefined) =>
    keys === undefined ? clear() : show(`reading: ${formatInteger(keys)} keys ...`);
  return withClusterKeys(flags, { ...query, withSizes: isLong }, onProgress, (list) => {
    const notes = isLong ? [...list.notes, versionsNote] : list.notes;
    return printKeys({ ...list, notes }, query, isLong ? 'cluster' : 'names', flags);
  });
}

function printKeys(list: KeyList, query: KeyListQuery, columns: 'names' | 'cluster' | 'file', flags: KeysFlags) {
  const { source, revision, pages } = list;
  const header = { schema: 'etcdoc.keys/v1', source, revision, prefixes: query.prefixes.map(escapeKey) };
  const prefixText = header.prefixes.join('') === '' ? '' : ` with the prefix ${joinNames(header.prefixes, 'or')}`;
  // A prefix such as `list` is valid, but is more likely a habit from another tool.
  const hint = header.prefixes.some(isSubcommandWord) ? ' To list all keys, run etcdoc keys without a prefix.' : '';
  const emptyNote = `No keys found${prefixText}${flags.after === undefined ? '' : ` after ${flags.after}`}.${hint}`;
  return printList<ListedKey>(
    {
      pages,
      getName: ({ key }) => key,
      getNotes: (count) => (count === 0 ? [redactSecrets(emptyNote), ...list.notes] : list.notes),
      problem: () => list.problem,
    },
    flags.output === 'json' ? createJsonListFormat(header, 'keys') : createTextListFormat(keyListColumns[columns]),
    // In key order, the source applies `--after` itself, even if that key no longer exists.
    { limit: flags.limit, after: query.after === undefined ? flags.after : undefined },
  );
}

async function printBuckets(source: string, flags: KeysFlags): Promise<number> {
  const { trackRead, clear } = openProgress();
  using database = await openDatabase(source, { onProgress: trackRead(source), allowForeign: true }).finally(clear);
  const { bucket } = flags;
  const isJson = flags.output === 'json';
  const list = { getName: ({ name }: { readonly name: string }) => name, problem: database.getProblem };
  if (bucket === undefined) {
    const format: ListFormat<BucketSummary> = isJson
      ? createJsonListFormat({ schema: 'etcdoc.buckets/v1', source }, 'buckets')
      : createTextListFormat(keyListColumns.buckets);
    return await printList({ ...list, pages: [await listBuckets(database.bolt)], getNotes: () => [] }, format, flags);
  }
  const format: ListFormat<BucketEntry> = isJson
    ? createJsonListFormat({ schema: 'etcdoc.bucket/v1', source, bucket }, 'entries')
    : createTextListFormat(isDecodedBucket(bucket) ? keyListColumns.decodedBucket : keyListColumns.bucket);
  const getNotes = (count: number) => (count > 0 ? [] : ['The bucket is empty.']);
  return await printList({ ...list, pages: listBucketEntries(database.bolt, bucket), getNotes }, format, flags);
}

/** A short list shows no progress, which could mix with the output of the next command in a pipe. */
const quietMs = 1000;

function showCount({ show }: ReturnType<typeof openProgress>, count: number): void {
  if (!process.stdout.isTTY && performance.now() > quietMs) show(`listed: ${formatInteger(count)} ...`);
}

/** Streams a list until stdout closes, and returns the exit code. Notes go to stderr. */
async function printList<Row>(list: PagedList<Row>, format: ListFormat<Row>, range: ListRange): Promise<number> {
  const { limit = Number.POSITIVE_INFINITY } = range;
  const progress = openProgress();
  let head = format.head;
  /** Delays the header, so that nothing is printed if reading the list reveals a usage error. */
  const write = async (text: PrintableText): Promise<boolean> => {
    progress.clearBeforeOutput();
    const hasReader = (await print(head)) && (await print(text));
    head = clean('');
    return hasReader;
  };
  let count = 0;
  let lastName: string | undefined;
  let hasMore = false;
  let failure: string | undefined;
  try {
    for await (const page of skipThrough(list, range.after)) {
      const rows = page.slice(0, limit - count);
      const lastRow = rows.at(-1);
      if (lastRow !== undefined) {
        if (!(await write(format.formatRows(rows, count)))) return 0;
        count += rows.length;
        lastName = list.getName(lastRow);
        showCount(progress, count);
      }
      hasMore = rows.length < page.length;
      if (hasMore) break;
    }
  } catch (error) {
    if (error instanceof UsageError) throw error;
    failure = errorMessage(error);
  } finally {
    progress.clear();
  }
  const after = hasMore || failure !== undefined ? lastName : undefined;
  const problem = failure ?? list.problem();
  const notes = problem !== undefined && count === 0 ? [] : list.getNotes(count);
  if (!(await write(format.formatEnd({ count, after, problem, notes })))) return 0;
  printListNotes(notes, problem, after);
  return problem === undefined ? 0 : 3;
}

function printListNotes(notes: readonly string[], problem: string | undefined, after: string | undefined): void {
  for (const note of notes) process.stderr.write(wrapParagraph(note));
  if (problem !== undefined) printError(`the list is incomplete: ${problem}`);
  if (after !== undefined) process.stderr.write(`To continue: --after ${clean(quoteShellArg(after))}\n`);
}

async function* skipThrough<Row>({ pages, getName }: PagedList<Row>, after?: string): AsyncGenerator<readonly Row[]> {
  let isPast = after === undefined;
  for await (const page of pages) {
    const index: number = isPast ? -1 : page.findIndex((row) => getName(row) === after);
    isPast ||= index >= 0;
    if (isPast) yield page.slice(index + 1);
  }
  if (!isPast)
    throw new UsageError('--after', `${after} is not in this list`, 'pass the last key of the previous page');
}
