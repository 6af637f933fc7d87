import { clean } from '../../text/clean.ts';
import { reportWidth } from '../../text/report-width.ts';
import { fit, width } from '../../text/width.ts';
import { paragraph } from '../paragraph.ts';
import type { Content, Table } from './content.ts';

/** A report for a terminal. */
export function periodText({ title, answer, sections }: Content): string {
  const parts = sections.map(({ title: heading, table, sentences }) =>
    [paragraph(heading), ...(table ? linesOf(table) : []), ...sentences.map((one) => paragraph(one, '  '))].join(''),
  );
  return [paragraph(answer), paragraph(title), ...parts].join('\n');
}

/** With less room than this the last column is not wrapped. */
const leastColumns = 20;

function linesOf({ columns, rows }: Table): string[] {
  const all = [columns.map((name) => name.toUpperCase()), ...rows.map(({ cells }) => cells.map(clean))];
  const widths = columns.slice(0, -1).map((_, at) => Math.max(...all.map((cells) => width(cells[at] ?? ''))));
  return all.map((cells) => {
    const lead = `  ${widths.map((room, at) => fit(cells[at] ?? '', room + 2, 'left')).join('')}`;
    const last = cells.at(-1) ?? '';
    return reportWidth() - width(lead) < leastColumns ? `${(lead + last).trimEnd()}\n` : paragraph(last, lead);
  });
}
