import { clockTime, dayTime } from '../../model/basics/clock.ts';
import { formatBytes, formatDuration } from '../../model/basics/format.ts';
import type { SingleEntry, SingleWrite } from '../../model/files/entry.ts';
import { clean, cleanLines, jsonText, type PrintableText } from '../../text/clean.ts';
import { fit } from '../../text/width.ts';

/** What stands above the lines of entries. */
export const entryHeader: PrintableText = line('INDEX', 'TERM', 'KIND', 'SIZE', 'BY', 'WHAT');

/** An entry of the log on one line; of several writes the first. */
export function entryLine({ index, term, kind, bytes, writes }: SingleEntry): PrintableText {
  const [first, ...others] = writes;
  const more = others.length === 0 ? '' : ` and ${others.length} more`;
  const what =
    first === undefined ? kind : `${first.end === undefined ? nameOf(first) : keysOf(first)}${reasonOf(first)}${more}`;
  return line(
    `${index}`,
    `${term}`,
    first?.kind ?? '-',
    formatBytes(first?.bytes ?? bytes),
    clean(first?.writer ?? '-'),
    clean(what),
  );
}

/** What stands above entries with their time. */
export const timedHeader: PrintableText = timedLine(['TIME (UTC)', 'WITHIN', 'INDEX', 'KIND', 'SIZE', 'BY', 'WHAT']);

/** An entry with its time, a line for each of its writes, with the whole key. */
export function timedLines(entry: SingleEntry): PrintableText {
  const { index, kind, bytes, writes, user, lease, pending, earliest, latest } = entry;
  const time = earliest === undefined ? '-' : secondOf(earliest);
  const when = [time, withinText(earliest, latest), `${index}`];
  const doubt = pending ? ' (not yet known to be committed)' : '';
  if (writes.length === 0)
    return timedLine([...when, '-', formatBytes(bytes), user ?? '-', `${kind}${lease ? ` ${lease}` : ''}${doubt}`]);
  const lines = writes.map((write) =>
    timedLine([
      ...when,
      write.branch === undefined ? write.kind : `${write.kind}?`,
      formatBytes(write.bytes),
      write.writer ?? user ?? '-',
      `${keysOf(write)}${reasonOf(write)}${doubt}`,
    ]),
  );
  return cleanLines(lines.join(''));
}

/** An entry as a line of JSON. */
export function entryJson({ earliest, latest, ...entry }: SingleEntry): PrintableText {
  const time = (at: number | undefined) => (at === undefined ? null : new Date(at).toISOString());
  return jsonText({ ...entry, earliest: time(earliest), latest: time(latest) });
}

/** Day and time of day. */
export const secondOf = (at: number): string => `${dayTime(at).slice(0, 10)} ${clockTime(at)}`;

function withinText(earliest: number | undefined, latest: number | undefined): string {
  if (earliest === undefined || latest === undefined) return '-';
  const seconds = Math.ceil(latest / 1000) - Math.floor(earliest / 1000);
  return seconds < 60 ? `${seconds}s` : formatDuration(seconds);
}

function keysOf({ key, end }: SingleWrite): string {
  if (end === undefined) return key;
  if (end === '\\x00') return key === end ? 'all keys' : `all keys from ${key} on`;
  const isPrefix = end === key.slice(0, -1) + String.fromCharCode(key.charCodeAt(key.length - 1) + 1);
  return isPrefix ? `all keys with the prefix ${key}` : `all keys from ${key} up to ${end}`;
}

function reasonOf({ kind, lease, branch }: SingleWrite): string {
  if (kind === 'delete' && lease !== undefined) return ` (lease ${lease} expired or was revoked)`;
  return branch === 'else' ? ' (if the comparison failed)' : '';
}

function timedLine(cells: readonly string[]): PrintableText {
  const [time = '', within = '', index = '', kind = '', size = '', by = '', what = ''] = cells.map(clean);
  const when = `${fit(time, 19)} ${fit(within, 6, 'right')} ${fit(index, 10, 'right')}`;
  // A long name is not cut: it may be the answer.
  return cleanLines(`${when} ${fit(kind, 7)} ${fit(size, 5, 'right')} ${by.padEnd(26)} ${what}\n`);
}

/** `pods shop/web-1`, as kubectl names it; the whole key where it is none of Kubernetes. */
function nameOf({ resource, namespace, key }: SingleWrite): string {
  if (key.startsWith(resource)) return key;
  const name = key.slice(key.lastIndexOf('/') + 1);
  return `${resource} ${namespace === undefined ? '' : `${namespace}/`}${name}`;
}

function line(index: string, term: string, kind: string, size: string, writer: string, what: string): PrintableText {
  const numbers = `${fit(index, 10, 'right')} ${fit(term, 5, 'right')}`;
  return cleanLines(`${numbers} ${fit(kind, 8)} ${fit(size, 5, 'right')} ${fit(writer, 20)} ${what}\n`);
}
