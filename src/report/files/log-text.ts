import { formatBytes, formatInteger, formatRatio } from '../../model/basics/format.ts';
import type { Log, LogSpan } from '../../model/files/log.ts';
import { alignedRows } from '../aligned-rows.ts';
import type { Extent } from './database-text.ts';

/** What was written to a log, by whom, and the kinds of its entries. */
export function logText({ uses, kinds, spans, bytes: logBytes }: Log, { all, brief = false }: Extent): string {
  const shown = all ? uses : uses.slice(0, brief ? 6 : 10);
  const more = uses.length - shown.length;
  const rows = shown.map(({ resource, writer = '-', writes, bytes }) => [
    resource,
    writer,
    formatInteger(writes),
    formatBytes(bytes),
    formatRatio(bytes / logBytes),
  ]);
  const table = alignedRows({
    columns: ['WRITTEN TO', 'BY', 'WRITES', 'SIZE', 'SHARE'],
    rows,
    cut: all ? undefined : 0,
  });
  const kindRows = kinds.map(({ kind, entries, bytes }) => [kind, formatInteger(entries), formatBytes(bytes)]);
  return [
    rows.length === 0 ? '' : `\n${table}${more > 0 ? `and ${formatInteger(more)} more (use -v to list all)\n` : ''}`,
    brief || spans.length < 2 ? '' : `\n${spansTable(spans)}`,
    all ? `\n${alignedRows({ columns: ['KIND OF ENTRY', 'ENTRIES', 'SIZE'], rows: kindRows })}` : '',
  ].join('');
}

/** When it was written: a line a span, the busiest of which are seen by their size. */
function spansTable(spans: readonly LogSpan[]): string {
  const time = (at: number) => new Date(at).toISOString().slice(0, 16).replace('T', ' ');
  const rows = spans.map(({ from, entries, bytes, mostly }) => [
    time(from),
    formatInteger(entries),
    formatBytes(bytes),
    mostly === undefined ? '-' : `${mostly.resource}${mostly.writer === undefined ? '' : ` by ${mostly.writer}`}`,
  ]);
  return alignedRows({ columns: ['FROM (UTC)', 'ENTRIES', 'SIZE', 'MOSTLY'], rows, cut: 3 });
}
