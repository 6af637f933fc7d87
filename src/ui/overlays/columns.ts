import { fit } from '../../text/width.ts';
import { columnsOf } from '../members/columns.ts';
import type { Line, PaneContext } from '../pane.ts';
import { foreign } from '../widgets/row.ts';
import { choice, pageAround } from './overlay.ts';

/** The list of columns: `[x]` switched on, `[ ]` switched off, `[~]` shown where there is room. */
export function columnsLines(props: PaneContext): Line[] {
  const { state, columns } = props;
  const cursor = state.overlay.kind === 'columns' ? state.overlay.cursor : 0;
  const lines = columnsOf(props.view).map(({ key, header, title, entry }, index) => {
    const chosen = state.columns[key];
    const box = chosen === undefined ? '[~]' : chosen ? '[x]' : '[ ]';
    return choice(
      `${box} ${fit(header, 12)} ${fit(title, 24)} ${foreign(entry?.help, props.look)}`,
      index === cursor,
      columns,
    );
  });
  return pageAround('Columns   [x] on   [ ] off   [~] if there is room', lines, cursor, props);
}
