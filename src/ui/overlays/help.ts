import type { Badge } from '../../model/summary/state-definition.ts';
import { measureWidth } from '../../text/width.ts';
import { clamp, sumBy } from '../../util/math.ts';
import { capitalize } from '../../util/strings.ts';
import { failedGlyph } from '../charts/bars.ts';
import { backKey, type KeyContext, type LocalKey, scrollKeys } from '../keys/key.ts';
import { type Keymap, listKeyHelp } from '../keys/keymap.ts';
import { formatColumnHeader } from '../members/cells.ts';
import { fitTableShape } from '../members/columns.ts';
import type { Line, PaneContext, Span, Tone } from '../pane.ts';
import type { OverlayRecord, PaneRecord } from '../records.ts';
import { type OverlayState, withOverlay } from '../state.ts';
import { drawMarker, type Marker } from '../widgets/markers.ts';
import { appendDetails, cell, drawText, measureSpans, row, sanitize, span } from '../widgets/row.ts';
import { backToPanes, drawPage } from './page.ts';

declare module '../state.ts' {
  interface OverlayStates {
    help: { readonly isSecondPage?: boolean };
  }
}

/** What the help describes. */
type HelpSubjects = { readonly keymap: Keymap; readonly panes: readonly PaneRecord[] };

type HelpItem = readonly [name: string, help: string];

/** A run of spans that is never split across lines. */
type Phrase = readonly Span[];

/** The subjects are read when the help is drawn, because they include its own key. */
export function createHelpOverlay(getSubjects: () => HelpSubjects): OverlayRecord<'help'> {
  return {
    opener: {
      keys: ['?', 'h', 'f1'],
      group: 'general',
      before: 'q',
      help: 'show or close the help; Tab turns the page',
      open: ({ state }) => withOverlay(state, { kind: 'help' }),
    },
    draw: (props, overlay) => drawHelp(props, overlay, getSubjects()),
    keys: listHelpKeys,
    back: backToPanes,
    // The legend explains red.
    alwaysShowsRed: true,
  };
}

function listHelpKeys({ state }: KeyContext, { isSecondPage }: OverlayState<'help'>): readonly LocalKey[] {
  const turnPage: LocalKey = {
    keys: ['tab', 'shift-tab', 'right', 'left'],
    hint: ['Tab', isSecondPage ? 'main keys' : 'more keys'],
    press: () => withOverlay(state, { kind: 'help', isSecondPage: !isSecondPage }),
  };
  return [backKey, turnPage, ...(isSecondPage ? scrollKeys : scrollKeys.slice(0, 1))];
}

/** The first page has the main keys and the legend, and fits 80x24. */
function drawHelp(props: PaneContext, { isSecondPage }: OverlayState<'help'>, subjects: HelpSubjects): Line[] {
  const { state, columns, rows } = props;
  const blank = row(columns, []);
  const basics = [...drawMainKeys(subjects.keymap, columns), blank, ...drawLegend(props)];
  const withTable = [...basics, blank, ...drawTableHelp(props, columns)];
  const hasRoomForTable = withTable.length < rows;
  const firstPage = hasRoomForTable ? withTable : basics;
  const lines = isSecondPage ? drawSecondPage(props, subjects, { hasTable: !hasRoomForTable }) : firstPage;
  const variants = isSecondPage
    ? ['page 2 of 2; Tab shows the main keys', 'page 2 of 2']
    : ['page 1 of 2; Tab shows more keys, the panes and the states', 'page 1 of 2; Tab shows more'];
  const title = row(columns, appendDetails([span('Help', 'bold')], [{ variants, tone: 'dim' }], columns));
  return drawPage('Help', lines, state.overlayScroll ?? 0, props).with(0, title);
}

/** The width of the first page's key names, and of its legend labels. */
const labelColumns = 9;
const mainKeyColumns = { min: 33, max: 40 };

/** Keys with the same summary share a line. */
function drawMainKeys(keymap: Keymap, columns: number): Line[] {
  const mainKeys = listKeyHelp(keymap).filter(({ summary }) => summary !== undefined);
  const items = [...Map.groupBy(mainKeys, ({ summary = '' }) => summary)].map(
    ([summary, keys]): HelpItem => [keys.map(({ key }) => key).join(' '), summary],
  );
  const count = clamp(Math.floor(columns / mainKeyColumns.min), 1, 3);
  const width = Math.min(mainKeyColumns.max, Math.floor(columns / count));
  const blocks = items.map((item) => drawItem(item, labelColumns, width));
  return joinStacks(
    splitEvenly(blocks, count).map((stack) => stack.flat()),
    width,
    columns,
  );
}

function drawLegend({ display, columns }: PaneContext): Line[] {
  const marker = (name: Marker, meaning: string): Phrase => [drawMarker(name, 'bold', display), span(meaning)];
  const sign = (text: string, meaning: string, tone: Tone = 'bold'): Phrase => [span(text, tone), span(` ${meaning}`)];
  const label = (text: string) => [span('  '), cell(text, labelColumns, 'dim')];
  const members = [
    marker('healthy', 'healthy'),
    marker('attention', 'needs attention'),
    marker('down', 'down'),
    marker('planned', 'planned reboot'),
    marker('unknown', 'unknown'),
  ];
  const values = [
    sign('!', 'warning'),
    sign('!!', 'critical'),
    sign('-', 'unknown'),
    sign('...', 'needs more history'),
  ];
  const colors = [
    sign('red:', 'clients are affected now', 'critical'),
    sign('orange:', 'needs attention', 'warning'),
    sign('green:', 'healthy', 'ok'),
    sign('blue:', 'planned or past', 'accent'),
  ];
  const scales = 'Rates are filled from zero. Latency strips use a log scale, which each title states.';
  const bars = [
    sign(`${failedGlyph}:`, 'failed poll'),
    sign('blank:', 'no data'),
    sign('gray:', 'spike without an alert', 'dim'),
  ];
  return [
    ...drawPhrases(members, columns, label('Members')),
    ...drawPhrases(values, columns, label('Values')),
    ...drawPhrases(colors, columns, label('Colors')),
    ...drawPhrases(bars, columns, label('Charts')),
    ...drawText(scales, columns, 'plain', label('')),
  ];
}

/** Covers only the columns that are currently visible. */
function drawTableHelp({ view, columns, state, display }: PaneContext, width: number): Line[] {
  const items = fitTableShape(view, columns, state.columns, display).columns.map(
    (column): HelpItem => [formatColumnHeader(column), sanitize(column.entry?.help ?? column.title, display)],
  );
  return drawSection('Member table', items, width, 'plain');
}

const stateHelp: Readonly<Record<Badge['label'], string>> = {
  HEALTHY: 'no problem was found',
  NOTICE: 'healthy, but something needs attention',
  MAINTENANCE: 'nodes are drained or rebooted as planned',
  DEGRADED: 'a warning is active',
  UNHEALTHY: 'a critical finding is active',
  'AT RISK': 'no failure tolerated, or writes unverified',
  'NO WRITES': 'writes fail',
  'NO ANSWER': 'all members are unreachable',
  UNKNOWN: 'too little could be measured',
};

const minSectionColumns = 50;

function drawSecondPage(
  props: PaneContext,
  { keymap, panes }: HelpSubjects,
  { hasTable }: { readonly hasTable: boolean },
): Line[] {
  const { columns } = props;
  const count = clamp(Math.floor(columns / minSectionColumns), 1, 3);
  const width = Math.floor(columns / count);
  const inner = count > 1 ? width - 2 : width;
  const otherKeys = listKeyHelp(keymap).filter(({ summary, isRare }) => summary === undefined && !isRare);
  const groups = [...Map.groupBy(otherKeys, ({ group }) => group)].map(([group, members]) =>
    drawSection(
      capitalize(group),
      members.map(({ key, help }) => [key, help]),
      inner,
    ),
  );
  const digits = panes.flatMap(({ digit, title }) => (digit ? [[span(digit, 'key'), span(` ${title}`)]] : []));
  const sections = [
    [drawHeading('Pane digits', inner), ...drawPhrases(digits, inner, [span('  ')])],
    ...groups,
    drawText('docs/reference/keys.md lists all keys and aliases.', inner, 'dim'),
    drawSection('States', Object.entries(stateHelp), inner, 'plain'),
    ...(hasTable ? [drawTableHelp(props, inner)] : []),
  ];
  const spaced = sections.map((lines) => [row(inner, []), ...lines]);
  return joinStacks(
    splitEvenly(spaced, count).map((stack) => stack.flat().slice(1)),
    width,
    columns,
  );
}

const drawHeading = (title: string, columns: number): Line => row(columns, [span(title, 'bold')]);

function drawSection(title: string, items: readonly HelpItem[], columns: number, tone: Tone = 'key'): Line[] {
  const nameColumns = Math.max(11, ...items.map(([name]) => measureWidth(name) + 2));
  return [drawHeading(title, columns), ...items.flatMap((item) => drawItem(item, nameColumns, columns, tone))];
}

const drawItem = ([name, help]: HelpItem, nameColumns: number, columns: number, tone: Tone = 'key'): Line[] =>
  drawText(help, columns, 'plain', [span('  '), cell(name, nameColumns, tone)]);

/** Fills lines with phrases. `prefix` starts the first line, and blanks of the same width start the rest. */
function drawPhrases(phrases: readonly Phrase[], columns: number, prefix: readonly Span[]): Line[] {
  const separator = span('   ');
  const lines: Span[][] = [];
  for (const phrase of phrases) {
    const last = lines.at(-1);
    if (last === undefined) lines.push([...prefix, ...phrase]);
    else if (measureSpans([...last, separator, ...phrase]) <= columns) last.push(separator, ...phrase);
    else lines.push([cell('', measureSpans(prefix)), ...phrase]);
  }
  return lines.map((spans) => row(columns, spans));
}

/** Splits blocks into `count` stacks of similar height, and keeps their order. */
function splitEvenly(blocks: readonly Line[][], count: number): Line[][][] {
  const height = sumBy(blocks, ({ length }) => length) / count;
  const stacks = Array.from({ length: count }, (): Line[][] => []);
  let top = 0;
  for (const lines of blocks) {
    stacks[Math.floor((top + lines.length / 2) / height)]?.push(lines);
    top += lines.length;
  }
  return stacks;
}

/** Draws stacks of lines side by side, each in `width` columns. */
function joinStacks(stacks: readonly Line[][], width: number, columns: number): Line[] {
  const height = Math.max(...stacks.map(({ length }) => length));
  return Array.from({ length: height }, (_, index) =>
    row(
      columns,
      stacks.flatMap((lines) => row(width, lines[index] ?? [])),
    ),
  );
}
