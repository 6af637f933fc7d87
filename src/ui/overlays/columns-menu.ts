import { fitText } from '../../text/width.ts';
import { backKey, chooseKeys, type KeyContext } from '../keys/key.ts';
import { listAllColumns } from '../members/columns.ts';
import type { Line, PaneContext } from '../pane.ts';
import type { OverlayRecord } from '../records.ts';
import { type OverlayState, type UiState, withOverlay } from '../state.ts';
import { sanitize } from '../widgets/row.ts';
import { backToPanes, drawMenuItem, drawPageAtCursor } from './page.ts';

declare module '../state.ts' {
  interface OverlayStates {
    columns: { readonly cursor: number };
  }
}

export const columnsMenu: OverlayRecord<'columns'> = {
  opener: {
    keys: ['f'],
    group: 'members and writers',
    before: 'W',
    help: 'choose columns',
    open: ({ state }) => withOverlay(state, { kind: 'columns', cursor: 0 }),
  },
  draw: drawColumnMenu,
  keys: (context, { cursor }) => [
    backKey,
    chooseKeys,
    { keys: ['space', 'enter'], hint: ['Space', 'on, off, by width'], press: () => toggleColumn(context, cursor) },
  ],
  back: backToPanes,
  move: (step, { state, view }, { kind, cursor }) =>
    withOverlay(state, { kind, cursor: step(cursor, listAllColumns(view).length) }),
};

function toggleColumn({ state, view }: KeyContext, cursor: number): UiState {
  const key = listAllColumns(view)[cursor]?.key;
  if (key === undefined) return state;
  const { [key]: isOn, ...others } = state.columns;
  // Cycles through automatic, off and on.
  return { ...state, columns: isOn ? others : { ...others, [key]: isOn === false } };
}

function drawColumnMenu(props: PaneContext, { cursor }: OverlayState<'columns'>): Line[] {
  const { state, columns } = props;
  const lines = listAllColumns(props.view).map(({ key, header, title, entry }, index) => {
    const isOn = state.columns[key];
    const box = formatCheckbox(isOn);
    const text = `${box} ${fitText(header, 12)} ${fitText(title, 24)} ${sanitize(entry?.help, props.display)}`;
    return drawMenuItem(text, index === cursor, columns);
  });
  return drawPageAtCursor('Columns   [x] on   [ ] off   [~] if there is room', lines, cursor, props);
}

function formatCheckbox(isOn: boolean | undefined): string {
  if (isOn === undefined) return '[~]';
  return isOn ? '[x]' : '[ ]';
}
