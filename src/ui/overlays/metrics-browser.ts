import { familyWindowSeconds, getFamilyQuery, type MetricPages } from '../../model/metrics/families.ts';
import type { MemberView } from '../../model/view/view.ts';
import { errorMessage } from '../../text/errors.ts';
import { fitText, measureWidth } from '../../text/width.ts';
import { formatValue, joinLabels } from '../../util/format.ts';
import { requireSample } from '../keys/key.ts';
import type { Line, Span } from '../pane.ts';
import type { OverlayProps, OverlayRecord } from '../records.ts';
import { type NoFields, withOverlay } from '../state.ts';
import { drawListRows, type ListCursor } from '../widgets/list.ts';
import { block, cell, drawText, row, sanitize, span } from '../widgets/row.ts';
import { createListOverlay } from './list.ts';
import { type FamilyRow, formatFamilyConfig, formatSeriesLabels, listFamilyRows } from './metric-families.ts';

declare module '../state.ts' {
  interface OverlayStates {
    metrics: NoFields;
  }
}

export const metricsOverlay: OverlayRecord<'metrics'> = createListOverlay({
  opener: {
    keys: ['M'],
    group: 'charts and layout',
    before: 'A',
    help: "browse all of etcd's metrics",
    guard: requireSample,
    open: ({ state }) => withOverlay(state, { kind: 'metrics' }),
  },
  listRows: ({ host, state }) => listFamilyRows(host.metricPages(state.paused), state.list),
  draw: drawMetricsBrowser,
  filter: { scope: 'list', label: 'filter by name or help: ' },
  expand: { hint: 'series', guard: ({ family }) => (family.series.length === 0 ? 'it has no labels' : undefined) },
  copy: { hint: 'copy for config', format: formatFamilyConfig },
  watch: ({ host, redraw, notify }) => ({
    stop: host.watchMetricPages(redraw, (error) => notify(errorMessage(error), 'warning')),
  }),
});

/** Lists every metric family with its value per member, above the selected family's help and config snippet. */
function drawMetricsBrowser(props: OverlayProps, cursor: ListCursor<FamilyRow>): Line[] {
  const { host, state, view, columns, display } = props;
  const pages = host.metricPages(state.paused);
  const { rows, selected } = cursor;
  const members = view.members.filter(({ sample }) => sample.metrics !== undefined);
  const shown = members.slice(0, Math.max(1, Math.floor((columns - minNameWidth - kindWidth) / valueWidth)));
  const maxNameWidth = Math.max(minNameWidth, ...rows.map((item) => measureWidth(formatName(item)) + 1));
  const nameWidth = Math.min(maxNameWidth, columns - kindWidth - shown.length * valueWidth);
  const names = shown.map(({ label }) => cell(` ${sanitize(label, display)}`, valueWidth, 'dim', 'right'));
  const head = [
    drawHeading(pages, rows, props),
    ...listNotes(pages, members.slice(shown.length), props).flatMap((note) => drawText(note, columns, 'dim')),
    row(columns, [cell('', nameWidth + kindWidth), ...names]),
  ];
  const below = props.rows < minRowsForHelp ? [] : block(drawFamilyHelp(selected, props), helpRows, columns);
  const height = Math.max(1, props.rows - head.length - below.length);
  const lines = drawListRows(cursor, {
    columns,
    height,
    drawRow: (item) => [[drawName(item, nameWidth, props), ...drawValues(item, pages, shown)]],
    emptyText: members.length === 0 ? 'no member exposes metrics' : 'nothing matches the filter',
  });
  return block([...head, ...block(lines, height, columns), ...below], props.rows, columns);
}

const minNameWidth = 34;
const kindWidth = 5;
const valueWidth = 10;
const helpRows = 6;
const minRowsForHelp = 16;

function drawHeading(pages: MetricPages, rows: readonly FamilyRow[], { state, display, columns }: OverlayProps): Line {
  const { filter } = state.list;
  const found = rows.filter(({ labels }) => labels === undefined).length;
  const total = pages.families.length;
  const count = filter === '' ? `${found} families` : `${found} of ${total} with ${sanitize(filter, display)}`;
  return row(columns, [
    span(`etcd metrics   ${count}`, 'bold'),
    span(`   rate and p99 over ${familyWindowSeconds} s`, 'dim'),
  ]);
}

function listNotes(pages: MetricPages, hidden: readonly MemberView[], { view, display }: OverlayProps): string[] {
  const partial = view.members.filter(({ id }) => pages.partialMemberIds.includes(id));
  const scraped = view.members.filter(({ sample }) => sample.metrics !== undefined);
  const prefix = partial.length === scraped.length ? 'Only' : `For ${joinLabels(partial)}, only`;
  return [
    ...(partial.length === 0 ? [] : [`${prefix} the families in the samples are shown.`]),
    ...(hidden.length === 0 ? [] : [`No room for ${joinLabels(hidden)}.`]),
  ].map((note) => sanitize(note, display));
}

const formatName = ({ family, labels }: FamilyRow): string =>
  labels ? `    ${formatSeriesLabels(labels)}` : `${family.series.length > 0 ? '+' : ' '} ${family.name}`;

/** Many names share a prefix, so a long name is truncated at the start. */
function drawName(item: FamilyRow, cells: number, { display }: OverlayProps): Span {
  const name = sanitize(formatName(item), display);
  if (item.labels) return span(`${fitText(name, cells - 1)} `, 'dim');
  return cell(name.length < cells ? name : `${name.slice(0, 2)}~${name.slice(4 - cells)}`, cells);
}

function drawValues({ family, labels }: FamilyRow, pages: MetricPages, members: readonly MemberView[]): Span[] {
  const { label, query, unit } = getFamilyQuery(family, labels);
  const values = members.map(({ id }) => {
    const { value, unknown } = pages.read(query, id);
    const placeholder = unknown?.reason === 'collecting' ? '...' : '-';
    const text = value === undefined ? placeholder : formatValue(value, unit);
    return cell(text, valueWidth, value ? 'plain' : 'dim', 'right');
  });
  return [cell(label, kindWidth, 'dim'), ...values];
}

function drawFamilyHelp(selected: FamilyRow | undefined, { columns, display }: OverlayProps): Line[] {
  if (selected === undefined) return [];
  const { name, help } = selected.family;
  const about = drawText(sanitize(`${name}${help ? `: ${help}` : ''}`, display), columns).slice(0, 2);
  const lines = formatFamilyConfig(selected).map((line) => sanitize(line, display));
  return [
    row(columns, []),
    ...block(about, 2, columns),
    row(columns, [span('To use it as a column, chart or threshold, add this to the config file:', 'dim')]),
    ...lines.map((line) => row(columns, [span(line, 'accent')])),
  ];
}
