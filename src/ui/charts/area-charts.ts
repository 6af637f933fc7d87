import { formatBytes, formatCount, formatPerSecond } from '../../model/basics/format.ts';
import type { MetricId } from '../../model/metrics/registry.ts';
import { boundsOf } from '../../model/metrics/thresholds.ts';
import type { ClusterView, MemberView } from '../../model/view/view.ts';
import type { Line, Look, PaneProps, Shade, Span, Tone } from '../pane.ts';
import { span } from '../widgets/row.ts';
import { type Axis, clip, roundUp } from './axis.ts';
import { chartSeconds, columnSeconds } from './columns.ts';
import { chartLines, chartRoom, emptyChart, type Label } from './frame.ts';
import { drawSeries, type Grid, type GridCell } from './grid.ts';
import { toneOf } from './ramp.ts';

type Values = readonly (number | undefined)[];

/** What clients read above the line, what they write below it. */
export function loadChart(props: PaneProps): Line[] {
  const { view, look } = props;
  const { high, wide } = chartRoom(props);
  const seconds = columnSeconds(wide, chartSeconds, view.intervalSeconds);
  const columnsOf = (metric: MetricId, join: (one: number, other: number) => number): Values => {
    const all = new Array<number | undefined>(wide).fill(undefined);
    for (const { id } of view.members) {
      const { values } = props.trend({ metric, memberId: id, columns: wide, secondsPerColumn: seconds });
      for (let column = 0; column < wide; column++) {
        const value = values[values.length - wide + column];
        const before = all[column];
        if (value !== undefined) all[column] = before === undefined ? value : join(before, value);
      }
    }
    return all;
  };
  // Each member counts the reads that it served; every member applies all writes.
  const reads = columnsOf('rangesPerSecond', (one, other) => one + other);
  const writes = columnsOf('writesPerSecond', Math.max);
  const upper = Math.ceil(high / 2);
  const lower = high - upper;
  const [above, below] = [areaAxis(reads, 10), areaAxis(writes, 10)];
  const grid = [
    ...drawArea(reads, above, upper, 'up', (row) => `reads-${shadeOf(row, upper)}`, look),
    ...drawArea(writes, below, lower, 'down', (row) => `writes-${shadeOf(row, lower)}`, look),
  ];
  const labels = new Map<number, Label>([
    [0, { text: formatCount(above.high), tone: 'faint' }],
    [high - 1, { text: formatCount(below.high), tone: 'faint' }],
  ]);
  return chartLines(props, { spans: loadTitle(props, writes.at(-1)) }, seconds, grid, labels);
}

const shadeOf = (row: number, rows: number): Shade => Math.min(4, Math.floor((row / Math.max(1, rows)) * 5)) as Shade;

/** `latest` are the writes of the newest column: a rate over ten seconds still holds what has ended. */
function loadTitle({ view, diagnosis }: PaneProps, latest: number | undefined): Span[] {
  const { rangesPerSecond: reads, writesPerSecond } = view.totals;
  const hasStopped = diagnosis.badge.word === 'NO WRITES';
  const writes = hasStopped ? latest : writesPerSecond;
  const rate = (value: number | undefined) => (value === undefined ? '-' : formatPerSecond(value)).padEnd(7);
  return [
    span('reads ', 'dim'),
    span(rate(reads), 'reads-3'),
    span(' above     writes ', 'dim'),
    span(rate(writes), hasStopped ? 'critical' : 'writes-3'),
    span(' below', 'dim'),
  ];
}

/** The largest database against its quota, as far back as there is history, an hour at most. */
export function databaseChart(props: PaneProps): Line[] {
  const { view, look } = props;
  const { high, wide } = chartRoom(props);
  const member = largest(view);
  if (member === undefined) return emptyChart(props, { spans: [span('database', 'dim')] }, 300, 'size unknown');
  const seconds = columnSeconds(wide, spanSeconds(view.leader.changesSeconds), view.intervalSeconds);
  const request = { metric: 'dbSizeBytes', memberId: member.id, columns: wide, secondsPerColumn: seconds } as const;
  const { values } = props.trend(request);
  const quota = member.readings.quotaBytes.value;
  const axis =
    quota === undefined ? areaAxis(values, 1) : { low: 0, high: quota, heightOf: (value: number) => value / quota };
  const toneOfRow = (at: number): Tone => (quota === undefined ? 'calm' : toneOfShare((at + 0.5) / high, view));
  const grid = drawArea(values, axis, high, 'up', toneOfRow, look);
  const labels = new Map<number, Label>([
    [0, { text: formatBytes(axis.high), tone: 'faint', line: quota !== undefined }],
    [high - 1, { text: '0', tone: 'faint' }],
  ]);
  return chartLines(props, { spans: databaseTitle(member) }, seconds, grid, labels);
}

function largest({ members }: ClusterView): MemberView | undefined {
  const known = members.filter(({ readings }) => readings.dbSizeBytes.value !== undefined);
  return known.toSorted((a, b) => (b.readings.dbSizeBytes.value ?? 0) - (a.readings.dbSizeBytes.value ?? 0))[0];
}

/** Steps, so that the chart does not change its width in time with every sample. */
const spanSeconds = (history: number): number => [300, 900, 3600].find((span) => history <= span * 1.5) ?? 3600;

function toneOfShare(share: number, view: ClusterView): Tone {
  const tone = toneOf(share, boundsOf(view, 'quotaUsedRatio'));
  return tone === 'plain' ? toneWithinBounds(share) : tone;
}

/** How a share of the quota is coloured that is not beyond a bound, in this chart and in the member table. */
export const toneWithinBounds = (share: number): Tone => (share <= 0.5 ? 'ok' : 'filling');

function databaseTitle({ readings }: MemberView): Span[] {
  const { dbSizeBytes, quotaBytes, quotaUsedRatio, dbGrowthBytesPerSecond } = readings;
  const quota = quotaBytes.value === undefined ? '' : ` of ${formatBytes(quotaBytes.value)}`;
  const growth = (dbGrowthBytesPerSecond.value ?? 0) * 3600;
  const { level } = quotaUsedRatio;
  return [
    span('database    ', 'dim'),
    span(
      `${formatBytes(dbSizeBytes.value ?? 0)}${quota}`,
      level === 'warning' || level === 'critical' ? level : 'plain',
    ),
    span(growth >= 1024 ? `   growing ${formatBytes(growth)}/h` : '', 'dim'),
  ];
}

/** From which side an area is filled. */
export type Side = 'up' | 'down';

/** Braille cells filled with 0 to 4 rows of dots. */
const filled: Readonly<Record<Side, readonly string[]>> = { up: [...' ⣀⣤⣶⣿'], down: [...' ⠉⠛⠿⣿'] };

/** The area under values (or over them, hanging down), each row in one tone; a line where the terminal shows no braille. */
export function drawArea(
  values: readonly (number | undefined)[],
  axis: Axis,
  rows: number,
  side: Side,
  toneOfRow: (fromBase: number) => Tone,
  look: Look,
): Grid {
  if (look.glyphs !== 'braille') {
    const turned: Axis = side === 'up' ? axis : { ...axis, heightOf: (value) => 1 - axis.heightOf(value) };
    return drawSeries([{ values, tone: toneOfRow(rows >> 1) }], turned, values.length, rows, look);
  }
  return Array.from({ length: rows }, (_, at) => {
    const fromBase = side === 'up' ? rows - 1 - at : at;
    const tone = toneOfRow(fromBase);
    return values.map((value): GridCell | undefined => {
      if (value === undefined) return undefined;
      // Nothing is a measured value too: one row of dots.
      const dots = Math.max(1, Math.round(clip(axis.heightOf(value)) * rows * 4));
      const own = Math.max(0, Math.min(4, dots - fromBase * 4));
      return own === 0 ? undefined : { glyph: filled[side][own] ?? ' ', tone };
    });
  });
}

/** From 0 to the next round number above all values. */
export function areaAxis(values: readonly (number | undefined)[], least: number): Axis {
  const high = roundUp(Math.max(least, ...values.flatMap((value) => value ?? [])));
  return { low: 0, high, heightOf: (value) => value / high };
}
