import { width, wrapText } from '../../text/width.ts';
import { failedGlyph } from '../charts/bars.ts';
import { keyRows } from '../keys/keymap.ts';
import { formatHeader } from '../members/cells.ts';
import { tableShape } from '../members/columns.ts';
import type { Line, PaneContext } from '../pane.ts';
import { cell, foreign, row, type Sign, signSpan, span, textLines, twoBlocks } from '../widgets/row.ts';
import { type OverlayProps, page } from './overlay.ts';

type Row = { readonly name: string; readonly help: string };

/** ★ The keys that are enough to begin with, in the order in which one needs them. */
const first: readonly Row[] = [
  { name: 'Enter', help: 'show all steps and evidence; on a member, show its details' },
  { name: 'Up Down', help: 'select a member' },
  { name: 'Esc', help: 'go back, or return to live' },
  { name: 'Space', help: 'pause or resume the display; polling continues' },
  { name: '[ ]', help: 'step one sample back or forward; { } step ten' },
  { name: 'D', help: 'list the diagnostics; a letter runs one' },
  { name: 'm', help: 'add a mark to the timeline' },
  { name: 'l', help: 'open the event log; / filters it' },
  { name: 'q', help: 'quit' },
];

/** What one needs first, what the columns and signs say, then all keys by group; in two columns where the screen is wide. */
export function helpLines(props: OverlayProps): Line[] {
  const { state, columns } = props;
  const keys = Map.groupBy(keyRows(), ({ group }) => group);
  const begin = (wide: number) => [
    ...first.flatMap((one) => rowLines(one, wide)),
    row(wide, []),
    row(wide, [span('Member table', 'bold')]),
    ...columnRows(props).flatMap((one) => rowLines(one, wide)),
    ...signLines(props, wide),
    ...(wide === columns ? [row(wide, [])] : []),
  ];
  const all = (wide: number) =>
    [...keys].flatMap(([group, rows]) => [
      row(wide, [span(`All keys: ${group}`, 'bold')]),
      ...rows.flatMap(({ keys: name, help }) => rowLines({ name, help }, wide)),
    ]);
  const lines = twoBlocks(columns, 140, (wide) => [begin(wide), all(wide)]);
  return page('Help', lines, state.overlayScroll ?? 0, props);
}

const nameColumns = 14;

function rowLines({ name, help }: Row, columns: number): Line[] {
  const indent = Math.max(nameColumns, width(name) + 2);
  return wrapText(help, columns - 2 - indent).map((text, at) =>
    row(columns, [span('  '), cell(at === 0 ? name : '', at === 0 ? indent : nameColumns, 'key'), span(text)]),
  );
}

/** A word on every column that is on the screen now. */
function columnRows({ view, columns, state, look }: PaneContext): Row[] {
  return tableShape(view, columns, state.columns, look).columns.map((column) => ({
    name: formatHeader(column),
    help: foreign(column.entry?.help ?? column.title, look),
  }));
}

function signLines({ look }: PaneContext, columns: number): Line[] {
  const signs: readonly (readonly [Sign, string])[] = [
    ['well', 'healthy'],
    ['attention', 'needs attention; ! and !! follow a value beyond its warning or critical threshold'],
    ['down', 'down or stopped'],
    ['planned', 'planned reboot: its node is cordoned'],
    ['unknown', 'reachable, but its health is unknown'],
  ];
  return [
    ...signs.flatMap(([sign, help]) =>
      textLines(help, columns, 'plain', [span('  '), signSpan(sign, 'plain', look), span(' '.repeat(nameColumns - 2))]),
    ),
    ...rowLines({ name: failedGlyph, help: 'no response at that time; a blank means no data' }, columns),
    ...rowLines(
      {
        name: 'bars',
        help: 'green is within the threshold, gray is a spike without an alert, orange or red is an alert',
      },
      columns,
    ),
    ...rowLines({ name: '-  ...', help: 'unknown; needs more history' }, columns),
  ];
}
