import { width, wrapText } from '../../text/width.ts';
import { failedGlyph } from '../charts/ramp.ts';
import { keyRows } from '../keys/keymap.ts';
import { tableShape } from '../members/columns.ts';
import type { Line, PaneProps } from '../pane.ts';
import { cell, foreign, row, type Sign, signSpan, span, textLines, twoBlocks } from '../widgets/row.ts';
import { type OverlayProps, page } from './overlay.ts';

type Row = { readonly name: string; readonly help: string };

/** ★ The keys that are enough to begin with, in the order in which one needs them. */
const first: readonly Row[] = [
  { name: 'ENTER', help: 'all steps and all evidence; on a member: everything about it' },
  { name: 'Up Down', help: 'choose a member' },
  { name: 'Esc', help: 'back, also from the past to the present' },
  { name: 'SPC', help: 'hold the screen and go on; etcd is watched meanwhile' },
  { name: '[ ]', help: 'back and forward in time, one sample; { } ten' },
  { name: 'D', help: 'diagnostics: ask etcd something now' },
  { name: 'm', help: 'a mark into the timeline: ENTER sets it at once' },
  { name: 'l', help: 'all that happened; / filters it' },
  { name: 'q', help: 'quit' },
];

/** What one needs first, what the columns and signs say, then all keys by group; in two columns where the screen is wide. */
export function helpLines(props: OverlayProps): Line[] {
  const { state, columns } = props;
  const keys = Map.groupBy(keyRows(), ({ group }) => group);
  const begin = (wide: number) => [
    ...first.flatMap((one) => rowLines(one, wide)),
    row(wide, []),
    row(wide, [span('The member table', 'bold')]),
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
function columnRows({ view, columns, state, look }: PaneProps): Row[] {
  return tableShape(view, columns, state.columns, look).columns.map(({ header, title, entry }) => ({
    name: header,
    help: foreign(entry?.help ?? title, look),
  }));
}

function signLines({ look }: PaneProps, columns: number): Line[] {
  const signs: readonly (readonly [Sign, string])[] = [
    ['well', 'well'],
    ['attention', 'needs attention; ! and !! stand behind a number beyond its warning or critical bound'],
    ['down', 'down or stopped'],
    ['planned', 'down on purpose: its node is cordoned and reboots'],
    ['unknown', 'answers, but tells too little to say how it is'],
  ];
  return [
    ...signs.flatMap(([sign, help]) =>
      textLines(help, columns, 'plain', [span('  '), signSpan(sign, 'plain', look), span(' '.repeat(nameColumns - 2))]),
    ),
    ...rowLines({ name: failedGlyph, help: 'no answer at that time; a blank: nothing is known' }, columns),
    ...rowLines({ name: '-  ...', help: 'not known; needs more history' }, columns),
  ];
}
