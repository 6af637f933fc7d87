import { gatewayWriter, gatewayWriterNote } from '../../../model/sample/writes-sample.ts';
import { wrapParagraphs } from '../../../report/text-layout.ts';
import { clean, cleanLines, formatJson, type PrintableText } from '../../../text/clean.ts';
import { fitText } from '../../../text/width.ts';
import { formatBytes, formatDuration, formatInteger, plural } from '../../../util/format.ts';
import { formatClock, formatDayTime, formatIsoTime } from '../../../util/time.ts';
import { type DetailedEntry, type DetailedWrite, getEntrySender, type WalCoverage } from '../model/wal.ts';
import { formatEntryDetails } from './format-details.ts';

export const timedEntryHeader = formatTimedRow(['TIME (UTC)', 'WITHIN', 'INDEX', 'KIND', 'SIZE', 'BY', 'WHAT']);

/** Formats a WAL entry as one line per write, with the time and the full key. */
export function formatTimedEntry(entry: DetailedEntry): PrintableText {
  const { index, bytes, writes, user, pending, earliest, latest } = entry;
  const time = earliest === undefined ? '-' : formatEntryTime(earliest);
  const timeCells = [time, formatUncertainty(earliest, latest), `${index}`];
  const certificate = entry.serverCertificate ? ` (server certificate ${user})` : '';
  const caveat = `${certificate}${pending ? ' (not yet known to be committed)' : ''}`;
  if (writes.length === 0) {
    const description = `${describeRequest(entry)}${caveat}`;
    return formatTimedRow([...timeCells, '-', formatBytes(bytes), getEntrySender(entry) ?? '-', description]);
  }
  const lines = writes.map((write) =>
    formatTimedRow([
      ...timeCells,
      write.branch === undefined ? write.kind : `${write.kind}?`,
      formatBytes(write.bytes),
      write.writer ?? user ?? '-',
      `${formatKeyRange(write)}${formatWriteNote(write)}${caveat}`,
    ]),
  );
  return cleanLines(lines.join(''));
}

/** Returns why a value must not be printed, if there is a reason. */
type ValueGuard = (key: string, value: Uint8Array) => string | undefined;

/** Prints values in base64, as etcdctl's JSON does. */
export function formatWalEntryWithValues(entry: DetailedEntry, guard: ValueGuard): PrintableText {
  const writes = entry.writes.map(({ rawValue, ...write }) => {
    if (rawValue === undefined) return write;
    const valueNotShown = guard(write.key, rawValue);
    return { ...write, ...(valueNotShown ? { valueNotShown } : { value: Buffer.from(rawValue).toString('base64') }) };
  });
  return formatWalEntryJson({ ...entry, writes });
}

/** For entries that were decoded without their values. */
export function formatWalEntryJson({ earliest, latest, ...entry }: DetailedEntry): PrintableText {
  const toTimeJson = (at: number | undefined) => (at === undefined ? null : formatIsoTime(at));
  return formatJson({ ...entry, earliest: toTimeJson(earliest), latest: toTimeJson(latest) });
}

function describeRequest({ kind, lease, details }: DetailedEntry): string {
  const text = formatEntryDetails(details);
  return `${kind}${lease ? ` ${lease}` : ''}${text && `: ${text}`}`;
}

const formatEntryTime = (at: number): string => `${formatDayTime(at).slice(0, 10)} ${formatClock(at)}`;

function formatUncertainty(earliest: number | undefined, latest: number | undefined): string {
  if (earliest === undefined || latest === undefined) return '-';
  const seconds = Math.ceil(latest / 1000) - Math.floor(earliest / 1000);
  return seconds < 60 ? `${seconds}s` : formatDuration(seconds);
}

function formatKeyRange({ key, end }: DetailedWrite): string {
  if (end === undefined) return key;
  if (end === '\\x00') return key === end ? 'all keys' : `all keys from ${key} on`;
  const isPrefix = end === key.slice(0, -1) + String.fromCharCode(key.charCodeAt(key.length - 1) + 1);
  return isPrefix ? `all keys with the prefix ${key}` : `all keys from ${key} up to ${end}`;
}

function formatWriteNote({ kind, lease, branch }: DetailedWrite): string {
  if (kind === 'delete' && lease !== undefined) return ` (lease ${lease} expired or was revoked)`;
  return branch === 'else' ? ' (if the comparison failed)' : '';
}

function formatTimedRow(cells: readonly string[]): PrintableText {
  const [time = '', within = '', index = '', kind = '', size = '', writer = '', target = ''] = cells.map(clean);
  const timeCells = `${fitText(time, 19)} ${fitText(within, 6, 'right')} ${fitText(index, 10, 'right')}`;
  // Never truncate the writer, whose name is often the point of the search.
  return cleanLines(`${timeCells} ${fitText(kind, 7)} ${fitText(size, 5, 'right')} ${writer.padEnd(26)} ${target}\n`);
}

/** Each footnote is printed if at least one matching entry was shown. */
const footnotes: readonly { readonly appliesTo: (entry: DetailedEntry) => boolean; readonly text: string }[] = [
  {
    appliesTo: ({ earliest }) => earliest !== undefined,
    text: 'The WAL has no timestamps. TIME is that of the last Kubernetes object before the entry. WITHIN is the gap to the next newer object.',
  },
  {
    appliesTo: ({ earliest = Number.POSITIVE_INFINITY, latest = 0, writes }) =>
      latest - earliest > 60_000 &&
      writes.some(({ kind, key, changedAt }) => kind === 'put' && key.startsWith('/registry/') && !changedAt),
    text: 'Some objects have no readable time, for example because they are encrypted. Their entries can be older than --from.',
  },
  {
    appliesTo: ({ writes }) => writes.some(({ branch }) => branch !== undefined),
    text: 'A ? marks a write that depended on a comparison, as all Kubernetes writes do. The WAL does not record the outcome.',
  },
  {
    appliesTo: ({ writes }) => writes.some(({ kind }) => kind === 'delete'),
    text: 'A delete has no field manager, so BY is the etcd user or the certificate name, if known. Only the Kubernetes audit log shows who called the API server.',
  },
  {
    appliesTo: ({ serverCertificate, writes }) =>
      writes.length === 0 ? serverCertificate === true : writes.some(({ writer }) => writer === gatewayWriter),
    text: `${gatewayWriterNote}.`,
  },
  { appliesTo: ({ kind }) => kind === 'lease revoke', text: 'An expired lease and a revoked lease look the same.' },
  {
    appliesTo: ({ kind }) => kind === 'member change' || kind === 'compaction',
    text: 'The WAL also contains member changes and compactions that etcd then rejected.',
  },
];

/** Times are epoch ms. `isTruncated` means that the search stopped at its limit. */
type SearchRange = {
  readonly from?: number | undefined;
  readonly to?: number | undefined;
  readonly isTruncated: boolean;
};

/** Tracks the entries shown, to print a summary and the relevant caveats at the end. */
export function createEntryNotes() {
  const applicable = new Set<string>();
  let count = 0;
  return {
    add: (entry: DetailedEntry): void => {
      count += 1;
      for (const { appliesTo, text } of footnotes) if (!applicable.has(text) && appliesTo(entry)) applicable.add(text);
    },
    format: (coverage: WalCoverage, range: SearchRange, withFootnotes: boolean): string => {
      const found = `${count === 0 ? 'No entry' : plural(count, '# entry', '# entries')}${formatSearchRange(range)}.`;
      const shown = footnotes.map(({ text }) => text).filter((text) => withFootnotes && applicable.has(text));
      return wrapParagraphs([`${found} ${describeCoverage(coverage, range)}`, ...describeGaps(coverage), ...shown]);
    },
  };
}

const formatSearchRange = ({ from, to }: SearchRange): string =>
  `${from === undefined ? '' : ` from ${formatEntryTime(from)}`}${to === undefined ? '' : ` up to ${formatEntryTime(to)}`}`;

function describeCoverage({ first, last, from, to, isPartial }: WalCoverage, { isTruncated }: SearchRange): string {
  if (first === undefined) return 'The WAL is empty.';
  const indexes = `${isTruncated || isPartial ? 'The WAL was read' : 'The WAL covers the range'} from index ${first} to ${last}`;
  if (from === undefined || to === undefined)
    return `${indexes}.${isPartial ? '' : ' It has no times, because only Kubernetes objects carry them.'}`;
  return `${indexes}, from about ${formatEntryTime(from)} to ${formatEntryTime(to)} UTC.`;
}

function describeGaps({ missing, olderLeases, hasTooManyLeasedKeys }: WalCoverage): string[] {
  return [
    missing > 0 && `Missing entries in this range: ${formatInteger(missing)}. The WAL of another member can have them.`,
    olderLeases > 0 &&
      `Revoked leases that are older than the WAL: ${formatInteger(olderLeases)}. Keys attached to them before the WAL starts are not shown. --kind lease-revoke lists the revocations.`,
    hasTooManyLeasedKeys &&
      'Too many keys are attached to leases to track them all. Narrow the selection with --prefix or --key.',
  ].filter((text) => text !== false);
}
