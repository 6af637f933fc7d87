import type { Host } from '../host.ts';
import type { Line, PaneContext } from '../pane.ts';
import { block, row, span } from '../widgets/row.ts';

/** What an overlay is given: as a pane, the whole screen as its room, and the host for what is not in the view. */
export type OverlayProps = PaneContext & { readonly host: Host };

/** A page longer than the screen under its title: from `first` on as many lines as there is room, the last one counts what is below. */
export function page(title: string, lines: readonly Line[], first: number, props: PaneContext): Line[] {
  const { columns, rows } = props;
  const room = Math.max(0, rows - 1);
  const from = Math.max(0, Math.min(Number.isFinite(first) ? Math.floor(first) : 0, lines.length - room));
  props.scrolledTo?.('overlay', from);
  const below = lines.length - from - room;
  const shown = lines.slice(from, from + room);
  if (below > 0 && room > 1) shown[room - 1] = row(columns, [span(`${below + 1} more lines below`, 'dim')]);
  return block([row(columns, [span(title, 'bold')]), ...shown], rows, columns);
}

/** A row of a list in which the cursor stands at one. */
export const choice = (text: string, isAtCursor: boolean, columns: number): Line =>
  row(columns, [span(`${isAtCursor ? '>' : ' '} ${text}`, isAtCursor ? 'selected' : 'plain')]);

/** The same page kept on the row at `cursor`. */
export function pageAround(title: string, lines: readonly Line[], cursor: number, props: PaneContext): Line[] {
  const room = Math.max(1, props.rows - 2);
  return page(title, lines, Math.max(0, cursor - room + 1), props);
}
