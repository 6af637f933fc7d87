import { isDeepStrictEqual } from 'node:util';
import { memo, type ReactElement } from 'react';
import { formatReaderCells, type ReaderSource, readerCaveat, readerColumns } from '../../model/view/readers.ts';
import { measureWidth } from '../../text/width.ts';
import { clamp, sumBy } from '../../util/math.ts';
import { formatRate, formatSentBytes } from '../charts/rate-chart.tsx';
import { type Area, type Line, type PaneContext, pickArea, type Span, type Tone } from '../pane.ts';
import { Lines } from '../widgets/lines.tsx';
import { appendDetails, cell, row, sanitize, span } from '../widgets/row.ts';

type ReadersProps = { readonly area: Area; readonly title: readonly Span[]; readonly sources: readonly ReaderSource[] };

/** The title, the column heads and the caveat. */
const fixedRows = 3;
const maxRowsPerSource = 8;
const figureColumns = 8;

/** The resources that are read most, by source. Only the zoomed writers pane has them. */
export const Readers = memo(function Readers(props: ReadersProps): ReactElement {
  return <Lines area={props.area} lines={drawReaders(props)} />;
}, isDeepStrictEqual);

export const countReaderRows = (sources: readonly ReaderSource[]): number =>
  fixedRows + sumBy(sources, ({ rows }) => clamp(rows.length, 1, maxRowsPerSource));

export function selectReaders(context: PaneContext, sources: readonly ReaderSource[]): ReadersProps {
  const { view, columns } = context;
  const rates = `etcd serves ${formatRate(view.totals.rangesPerSecond)}${formatSentBytes(view)}`;
  const details = view.totals.rangesPerSecond === undefined ? [] : [{ variants: [rates], tone: 'dim' } as const];
  const title = appendDetails([span('Top readers', 'bold')], details, columns);
  return { area: pickArea(context), title, sources: fitSources(sources, context.rows - fixedRows) };
}

/** Gives each source one row in turn, so that none hides the others. */
function fitSources(sources: readonly ReaderSource[], rows: number): ReaderSource[] {
  const counts = sources.map(() => 1);
  let spare = rows - sources.length;
  for (let round = 1; round < maxRowsPerSource; round += 1)
    for (const [index, source] of sources.entries())
      if (spare > 0 && source.rows.length > round) {
        counts[index] = round + 1;
        spare -= 1;
      }
  return sources.map((source, index) => ({ ...source, rows: source.rows.slice(0, counts[index]) }));
}

function drawReaders({ area: { columns, display }, title, sources }: ReadersProps): Line[] {
  const labelColumns = 2 + Math.max(0, ...sources.map(({ label }) => measureWidth(label)));
  const nameColumns = clamp(columns - 3 * figureColumns - labelColumns, 12, 40);
  const drawCells = ([name, ...cells]: readonly string[], tone: Tone) =>
    row(columns, [
      cell(sanitize(name, display), nameColumns, tone),
      ...cells.slice(0, -1).map((text) => cell(text, figureColumns, tone, 'right')),
      span(`  ${cells.at(-1)}`, 'dim'),
    ]);
  const lines = sources.flatMap((source) =>
    source.rows.length === 0
      ? [row(columns, [span(sanitize(`${source.label}: ${source.note ?? 'no reads'}`, display), 'dim')])]
      : source.rows.map((reader) => drawCells(formatReaderCells(source, reader), 'plain')),
  );
  return [row(columns, title), drawCells(readerColumns, 'dim'), ...lines, row(columns, [span(readerCaveat, 'dim')])];
}
