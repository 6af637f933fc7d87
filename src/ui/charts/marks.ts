import type { ClusterView } from '../../model/view/view.ts';
import { width } from '../../text/width.ts';
import type { PaneProps, Tone } from '../pane.ts';
import { foreign } from '../widgets/row.ts';
import type { Grid } from './grid.ts';

/** Something that was done at a time. Where there is no room for all names, those of a lower rank stand. */
type Mark = { readonly at: number; readonly text: string; readonly rank: number; readonly tone: Tone };

/** Names stand in so many rows from the top. */
const mostRows = 2;

/** The chart with a tick in its top row for each mark, and its name left of it where nothing is drawn; `seconds` are those of a column. */
export function withMarks(grid: Grid, seconds: number, { view, look, namesMarks }: PaneProps): Grid {
  const wide = grid[0]?.length ?? 0;
  const columnOf = (at: number) => wide - 1 - Math.floor(view.at / seconds / 1000) + Math.floor(at / seconds / 1000);
  const marks = marksOf(view).filter(({ at }) => columnOf(at) >= 0 && columnOf(at) < wide);
  if (marks.length === 0) return grid;
  const rows = grid.map((cells) => [...cells]);
  const [top = []] = rows;
  const tick = look.glyphs === 'ascii' ? '|' : '╷';
  for (const { at, tone } of marks) top[columnOf(at)] ??= { glyph: tick, tone };
  for (const { at, text, tone } of namesMarks ? marks : []) {
    const said = ` ${foreign(text, look)} `;
    const [from, column] = [columnOf(at) - width(said), columnOf(at)];
    const free = rows.slice(0, mostRows).find((cells) => from >= 0 && !cells.slice(from, column).some(Boolean));
    if (free === undefined) continue;
    free.fill({ glyph: '', tone }, from, column);
    free[from] = { glyph: said, tone };
    free[column] ??= { glyph: tick, tone };
  }
  return rows;
}

function marksOf({ events, happenings = [] }: ClusterView): readonly Mark[] {
  const marks: Mark[] = [];
  for (const { at, kind, text, step, subjectName } of events) {
    if (kind === 'MARK') marks.push({ at, text, rank: 0, tone: 'accent' });
    else if (step) marks.push({ at, text: `${subjectName} ${step}`, rank: step === 'down' ? 1 : 3, tone: 'dim' });
  }
  for (const { kind, at, short } of happenings)
    if (kind === 'load') marks.push({ at, text: short, rank: 2, tone: 'dim' });
  return marks.sort((a, b) => a.rank - b.rank);
}
