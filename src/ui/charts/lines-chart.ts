import type { Reading } from '../../model/basics/reading.ts';
import { isBeyondBound } from '../../model/basics/severity.ts';
import { type AnyMetricId, metricOf, readingOf } from '../../model/metrics/own-metrics.ts';
import type { Levels, MetricEntry } from '../../model/metrics/registry.ts';
import { boundsOf } from '../../model/metrics/thresholds.ts';
import type { TrendRequest } from '../../model/metrics/trends.ts';
import type { MemberView } from '../../model/view/view.ts';
import { type Line, memberTone, type PaneProps, type Span, type Tone } from '../pane.ts';
import { figure, figureUnits, unknownWords, withUnit } from '../widgets/figure.ts';
import { foreign, span } from '../widgets/row.ts';
import { type Axis, axisOf, withBoundApart } from './axis.ts';
import { chartSeconds, columnSeconds } from './columns.ts';
import { chartLines, chartRoom, emptyChart, type Label, type Title } from './frame.ts';
import { drawSeries, gridRowOf, type Series, strokeOf } from './grid.ts';

/** What a chart of lines shows: numbers of one kind, a line for each of some members. */
type Lines = {
  readonly name: string;
  readonly unit: MetricEntry['unit'];
  readonly levels: Levels | undefined;
  readonly lines: readonly MemberLine[];
};

/** The member that a line is named for, its value now, and where its past comes from. */
type MemberLine = {
  readonly member: MemberView;
  readonly reading: Reading;
  readonly past: Omit<TrendRequest, 'columns' | 'secondsPerColumn'>;
};

/** One metric of all members over time. */
export function metricChart(props: PaneProps, metric: AnyMetricId, name?: string): Line[] {
  const { title, brief = title, unit } = metricOf(props.view, metric);
  const lines = props.view.members.map((member) => ({
    member,
    reading: readingOf(member, metric),
    past: { metric, memberId: member.id },
  }));
  return linesChart(props, { name: name ?? brief, unit, levels: boundsOf(props.view, metric), lines });
}

/** Each line in the colour of its member, the worst one on top, with the bound in sight. */
export function linesChart(props: PaneProps, chart: Lines): Line[] {
  const { view, look, state } = props;
  const { unit, levels, lines } = chart;
  const { high, wide } = chartRoom(props, true);
  const seconds = columnSeconds(wide, chartSeconds, view.intervalSeconds);
  const subject = subjectOf(chart, state.selected);
  const series = lines.map((line) => {
    const { values } = props.trend({ ...line.past, columns: wide, secondsPerColumn: seconds });
    const isHeavy = line === subject && (look.colors === 'none' || look.glyphs === 'ascii');
    return { line, values, tone: toneOf(line, subject, props), isHeavy, peak: worstOf(values, levels) };
  });
  const peak = worstOf(
    series.map((one) => one.peak),
    levels,
  );
  const title = titleOf(props, chart, subject, peak);
  if (peak === undefined) {
    const why = unknownWords(lines.map(({ reading }) => reading.unknown).find(Boolean));
    return emptyChart(props, title, wide * seconds, `no data yet${why === undefined ? '' : `: ${why}`}`);
  }
  const values = series.flatMap((one) => one.values);
  const axis = withBoundApart(axisOf(chart, levels, values, state.autoScale), levels, high);
  // By the worst value in sight, not by that of now: lines that lie on each other would change their colour with every sample.
  const layers = series.toSorted(
    (a, b) =>
      Number(a.line === subject) - Number(b.line === subject) || badness(a.peak, levels) - badness(b.peak, levels),
  );
  const labels = labelsOf(axis, high, unit, levels, isBeyondBound(subject?.reading.level ?? 'ok'));
  const legend = series.map((one) => legendOf(one, one.line.member, props));
  return chartLines(props, title, seconds, drawSeries(layers, axis, wide, high, look), labels, legend);
}

/** A number that grows as the value gets worse. */
const badness = (value: number | undefined, levels: Levels | undefined): number =>
  value === undefined || Number.isNaN(value) ? -Number.MAX_VALUE : levels?.below ? -value : value;

function worstOf(values: readonly (number | undefined)[], levels: Levels | undefined): number | undefined {
  return values.reduce((worst, value) => (badness(value, levels) > badness(worst, levels) ? value : worst), undefined);
}

/** The line that is beyond the bound, the worst first; else that of the member that the person has selected. */
function subjectOf({ lines, levels }: Lines, selected: string | undefined): MemberLine | undefined {
  const [worst] = lines
    .filter(({ reading }) => isBeyondBound(reading.level))
    .toSorted((a, b) => badness(b.reading.value, levels) - badness(a.reading.value, levels));
  return worst ?? lines.find(({ member }) => member.id === selected);
}

/** The one in trouble has the colour of its state. Beside a member that was selected the others are grey. */
function toneOf(line: MemberLine, subject: MemberLine | undefined, { view }: PaneProps): Tone {
  const level = subject?.reading.level ?? 'ok';
  if (line === subject && isBeyondBound(level)) return level;
  if (line !== subject && subject !== undefined && !isBeyondBound(level)) return 'others';
  return memberTone(view.members.indexOf(line.member));
}

/** The ends of the scale, and the warning as a line across. */
function labelsOf(axis: Axis, rows: number, unit: Lines['unit'], levels: Levels | undefined, isBeyond: boolean) {
  const labels = new Map<number, Label>([
    [0, { text: plain(figure(axis.high, unit)), tone: 'faint' }],
    [rows - 1, { text: `${plain(figure(axis.low, unit))} ${figureUnits[unit]}`.trimEnd(), tone: 'faint' }],
  ]);
  const { warning } = levels ?? {};
  if (warning !== undefined && warning > axis.low && warning <= axis.high) {
    const tone = isBeyond ? 'warning' : 'faint';
    labels.set(gridRowOf(warning, axis, rows), { text: plain(figure(warning, unit)), tone, line: true });
  }
  return labels;
}

/** `── cp-1` */
function legendOf({ tone, isHeavy }: Series, { label }: MemberView, { look }: PaneProps): Span[] {
  return [span(strokeOf(look, isHeavy).charAt(0).repeat(2), tone), span(` ${foreign(label, look)}`, 'dim')];
}

/** At the left what is now, at the right the worst that the chart shows. Fixed widths: what follows a figure stands still. */
function titleOf(props: PaneProps, chart: Lines, subject: MemberLine | undefined, peak: number | undefined): Title {
  const { unit, levels, lines } = chart;
  const { warning, below } = levels ?? {};
  const others = worstOf(
    lines.flatMap((line) => (line === subject ? [] : line.reading.value)),
    levels,
  );
  const name = span(`${foreign(chart.name, props.look).padEnd(9)}   `, 'dim');
  const past = peak === undefined ? undefined : `${below ? 'lowest' : 'peak'} ${withUnit(peak, unit)}`;
  if (subject !== undefined) {
    const own = `${foreign(subject.member.label, props.look)} now ${withUnit(subject.reading.value, unit).padEnd(7)}`;
    const more = others === undefined ? undefined : `  others ${withUnit(others, unit).padEnd(7)}`;
    return { spans: [name, span(own, toneOf(subject, subject, props))], more, past };
  }
  const more =
    warning === undefined ? undefined : `  warns ${below ? 'below' : 'above'} ${plain(withUnit(warning, unit))}`;
  return { spans: [name, span(`${below ? 'lowest' : 'highest'} now ${withUnit(others, unit).padEnd(7)}`)], more, past };
}

const plain = (text: string): string => text.replace(/\.0(?!\d)/, '');
