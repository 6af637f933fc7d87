import { measureWidth, wrapText } from '../../text/width.ts';
import { failedGlyph } from '../charts/bars.ts';
import { listKeyHelp } from '../keys/keymap.ts';
import { formatColumnHeader } from '../members/cells.ts';
import { fitTableShape } from '../members/columns.ts';
import type { Line, PaneContext } from '../pane.ts';
import { drawMarker, type Marker } from '../widgets/markers.ts';
import { cell, drawText, drawTwoBlocks, row, sanitize, span } from '../widgets/row.ts';
import { drawPage, type OverlayProps } from './page.ts';

type HelpItem = { readonly name: string; readonly help: string };

/** In the order in which a new user needs them. */
const essentialKeys: readonly HelpItem[] = [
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

/** Draws the essential keys, the table's legend and all keys by group, in two columns on a wide screen. */
export function drawHelp(props: OverlayProps): Line[] {
  const { state, columns } = props;
  const keys = Map.groupBy(listKeyHelp(), ({ group }) => group);
  const drawBasics = (blockWidth: number) => [
    ...essentialKeys.flatMap((item) => drawItem(item, blockWidth)),
    row(blockWidth, []),
    row(blockWidth, [span('Member table', 'bold')]),
    ...listColumnHelp(props).flatMap((item) => drawItem(item, blockWidth)),
    ...drawLegend(props, blockWidth),
    ...(blockWidth === columns ? [row(blockWidth, [])] : []),
  ];
  const drawAllKeys = (blockWidth: number) =>
    [...keys].flatMap(([group, rows]) => [
      row(blockWidth, [span(`All keys: ${group}`, 'bold')]),
      ...rows.flatMap(({ keys: name, help }) => drawItem({ name, help }, blockWidth)),
    ]);
  const lines = drawTwoBlocks(columns, 140, (blockWidth) => [drawBasics(blockWidth), drawAllKeys(blockWidth)]);
  return drawPage('Help', lines, state.overlayScroll ?? 0, props);
}

const nameColumns = 14;

function drawItem({ name, help }: HelpItem, columns: number): Line[] {
  const indent = Math.max(nameColumns, measureWidth(name) + 2);
  return wrapText(help, columns - 2 - indent).map((text, index) =>
    row(columns, [span('  '), cell(index === 0 ? name : '', index === 0 ? indent : nameColumns, 'key'), span(text)]),
  );
}

/** Covers only the columns that are currently visible. */
function listColumnHelp({ view, columns, state, display }: PaneContext): HelpItem[] {
  return fitTableShape(view, columns, state.columns, display).columns.map((column) => ({
    name: formatColumnHeader(column),
    help: sanitize(column.entry?.help ?? column.title, display),
  }));
}

const symbols: readonly HelpItem[] = [
  { name: failedGlyph, help: 'no response at that time; a blank means no data' },
  { name: 'bars', help: 'green is within the threshold, gray is a spike without an alert, orange or red is an alert' },
  { name: '-  ...', help: 'unknown; needs more history' },
];

function drawLegend({ display }: PaneContext, columns: number): Line[] {
  const markers: readonly (readonly [Marker, string])[] = [
    ['healthy', 'healthy'],
    ['attention', 'needs attention; ! and !! follow a value beyond its warning or critical threshold'],
    ['down', 'down or stopped'],
    ['planned', 'planned reboot: its node is cordoned'],
    ['unknown', 'reachable, but its health is unknown'],
  ];
  const padding = span(' '.repeat(nameColumns - 2));
  const drawPrefix = (marker: Marker) => [span('  '), drawMarker(marker, 'plain', display), padding];
  return [
    ...markers.flatMap(([marker, help]) => drawText(help, columns, 'plain', drawPrefix(marker))),
    ...symbols.flatMap((item) => drawItem(item, columns)),
  ];
}
