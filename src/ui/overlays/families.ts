import { formatValue, namesOf } from '../../model/basics/format.ts';
import { familySeconds, type MetricPages, numberOf } from '../../model/metrics/families.ts';
import type { MemberView } from '../../model/view/view.ts';
import { fit, width } from '../../text/width.ts';
import type { Line, Span } from '../pane.ts';
import { type FamilyRow, familyConfig, familyFilter, familyRows, labelsText } from '../widgets/family-list.ts';
import { block, cell, foreign, row, span, textLines } from '../widgets/row.ts';
import type { OverlayProps } from './overlay.ts';

/** Every family of the metrics pages with its number for each member; below, what the chosen one is and how to keep it. */
export function familiesLines(props: OverlayProps): Line[] {
  const { host, state, view, columns, look } = props;
  const pages = host.metricPages(state.paused);
  const { rows, cursor } = familyRows(pages, state);
  const members = view.members.filter(({ sample }) => sample.metrics !== undefined);
  const shown = members.slice(0, Math.max(1, Math.floor((columns - leastName - wordCells) / numberCells)));
  const longest = Math.max(leastName, ...rows.map((one) => width(nameOf(one)) + 1));
  const nameCells = Math.min(longest, columns - wordCells - shown.length * numberCells);
  const names = shown.map(({ label }) => cell(` ${foreign(label, look)}`, numberCells, 'dim', 'right'));
  const head = [
    titleLine(pages, rows, props),
    ...notesOf(pages, members.slice(shown.length), props).flatMap((note) => textLines(note, columns, 'dim')),
    row(columns, [cell('', nameCells + wordCells), ...names]),
  ];
  const below = props.rows < leastRowsForHelp ? [] : block(aboutLines(rows[cursor], props), aboutRows, columns);
  const room = Math.max(1, props.rows - head.length - below.length);
  const first = Math.max(0, Math.min(cursor - Math.floor(room / 2), rows.length - room));
  const lines = rows.slice(first, first + room).map((one, at) => {
    const spans = [nameCell(one, nameCells, props), ...numberSpans(one, pages, shown)];
    return row(columns, first + at === cursor ? spans.map(({ text }) => span(text, 'selected')) : spans);
  });
  const empty = members.length === 0 ? 'no member exposes metrics' : 'nothing matches the filter';
  const list = block(lines.length > 0 ? lines : [row(columns, [span(empty, 'dim')])], room, columns);
  return block([...head, ...list, ...below], props.rows, columns);
}

const leastName = 34;
const wordCells = 5;
const numberCells = 10;
const aboutRows = 6;
const leastRowsForHelp = 16;

function titleLine(
  { families }: MetricPages,
  rows: readonly FamilyRow[],
  { state, look, columns }: OverlayProps,
): Line {
  const filter = state.overlay.kind === 'metrics' ? familyFilter(state.overlay) : '';
  const found = rows.filter(({ labels }) => labels === undefined).length;
  const count = filter === '' ? `${found} families` : `${found} of ${families.length} with ${foreign(filter, look)}`;
  return row(columns, [
    span(`etcd metrics   ${count}`, 'bold'),
    span(`   rate and p99 over ${familySeconds} s`, 'dim'),
  ]);
}

function notesOf({ partly }: MetricPages, hidden: readonly MemberView[], { view, look }: OverlayProps): string[] {
  const some = view.members.filter(({ id }) => partly.includes(id));
  const all = view.members.filter(({ sample }) => sample.metrics !== undefined);
  const whose = some.length === all.length ? 'Only' : `For ${namesOf(some)}, only`;
  return [
    ...(some.length === 0 ? [] : [`${whose} the families in the samples are shown.`]),
    ...(hidden.length === 0 ? [] : [`No room for ${namesOf(hidden)}.`]),
  ].map((note) => foreign(note, look));
}

const nameOf = ({ family, labels }: FamilyRow): string =>
  labels ? `    ${labelsText(labels)}` : `${family.series.length > 0 ? '+' : ' '} ${family.name}`;

/** Many names begin alike, so a long one loses its beginning. */
function nameCell(one: FamilyRow, cells: number, { look }: OverlayProps): Span {
  const name = foreign(nameOf(one), look);
  if (one.labels) return span(`${fit(name, cells - 1)} `, 'dim');
  return cell(name.length < cells ? name : `${name.slice(0, 2)}~${name.slice(4 - cells)}`, cells);
}

function numberSpans({ family, labels }: FamilyRow, pages: MetricPages, members: readonly MemberView[]): Span[] {
  const { word, recipe, unit } = numberOf(family, labels);
  const numbers = members.map(({ id }) => {
    const { value, unknown } = pages.read(recipe, id);
    const text = value === undefined ? (unknown?.reason === 'collecting' ? '...' : '-') : formatValue(value, unit);
    return cell(text, numberCells, value ? 'plain' : 'dim', 'right');
  });
  return [cell(word, wordCells, 'dim'), ...numbers];
}

function aboutLines(chosen: FamilyRow | undefined, { columns, look }: OverlayProps): Line[] {
  if (chosen === undefined) return [];
  const { name, help } = chosen.family;
  const about = textLines(foreign(`${name}${help ? `: ${help}` : ''}`, look), columns).slice(0, 2);
  const lines = familyConfig(chosen).map((line) => foreign(line, look));
  return [
    row(columns, []),
    ...block(about, 2, columns),
    row(columns, [span('To use it as a column, chart or threshold, add this to the config file:', 'dim')]),
    ...lines.map((line) => row(columns, [span(line, 'accent')])),
  ];
}
