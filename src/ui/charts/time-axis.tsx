import { isDeepStrictEqual } from 'node:util';
import { memo, type ReactElement } from 'react';
import type { ClusterView } from '../../model/view/view.ts';
import { measureWidth } from '../../text/width.ts';
import { type Area, type Line, type PaneContext, pickArea, type Tone } from '../pane.ts';
import { formatElapsed } from '../widgets/format.ts';
import { Lines } from '../widgets/lines.tsx';
import { row, sanitize, span } from '../widgets/row.ts';
import { listWriteOutages, selectTimeScale } from './charts.ts';
import { formatScaleSpan, getColumnSeconds, type TimeScale } from './time-scale.ts';

type TimeAxisProps = {
  readonly area: Area;
  readonly time: TimeScale;
  readonly marks: readonly Label[];
  readonly outages?: readonly Label[] | undefined;
};

type Label = { readonly column: number; readonly text: string; readonly tone: Tone };

/** The axis below all charts. It has a bar for each outage, and a tick for each mark, maintenance step and burst. */
export const TimeAxis = memo(function TimeAxis(props: TimeAxisProps): ReactElement {
  return <Lines area={props.area} lines={[drawAxis(props)]} />;
}, isDeepStrictEqual);

export function selectTimeAxis(context: PaneContext): TimeAxisProps {
  const { view } = context;
  const time = selectTimeScale(context);
  const toBucket = (at: number) => Math.floor(at / time.bucketSeconds / 1000);
  // The open bucket is not drawn, so its marks go in the last column.
  const toColumn = (at: number) => time.columns - 1 - Math.max(0, toBucket(view.at) - 1 - toBucket(at)) * time.stretch;
  const marks = listMarks(view).flatMap(({ at, text, tone }) =>
    toColumn(at) >= 0 && at <= view.at ? { column: toColumn(at), text, tone } : [],
  );
  const bar = context.display.glyphs === 'ascii' ? '=' : '━';
  const outages = listWriteOutages(view).flatMap(({ at, endedAt }): Label | [] => {
    const column = Math.max(0, toColumn(at) + 1 - time.stretch);
    const width = toColumn(endedAt) + 1 - column;
    return width > 0 ? { column, text: bar.repeat(width), tone: 'critical' } : [];
  });
  return { area: pickArea(context), time, marks, outages };
}

const outageName = 'no writes';

const tickSeconds = [15, 30, 60, 120, 180, 300, 600, 900, 1800, 3600];
const minTickColumns = 20;

/** Labels that would overlap an earlier one are left out. */
export function drawAxis({ area: { columns, display }, time, marks, outages = [] }: TimeAxisProps): Line {
  const placed: Label[] = [];
  const tryPlace = (label: Label, gap: number) => {
    const end = label.column + measureWidth(label.text);
    const isFree = placed.every(
      ({ column, text }) => end + gap <= column || column + measureWidth(text) + gap <= label.column,
    );
    return isFree && label.column >= 0 && end <= time.columns && placed.push(label) > 0;
  };
  const tick = display.glyphs === 'ascii' ? '^' : '▴';
  const times = listTimes(time);
  for (const bar of outages) tryPlace(bar, 0);
  // One label must state the scale.
  [...times, { column: 0, text: `-${formatScaleSpan(time)}`, tone: 'dim' } as const].some((label) =>
    tryPlace(label, 1),
  );
  for (const { column, text, tone } of outages.toReversed())
    if (!tryPlace({ column: column - outageName.length - 1, text: outageName, tone }, 1))
      tryPlace({ column: column + text.length + 1, text: outageName, tone }, 1);
  for (const mark of marks) {
    const text = `${sanitize(mark.text, display)} ${tick}`;
    tryPlace({ ...mark, text, column: mark.column + 1 - measureWidth(text) }, 1);
  }
  for (const mark of marks) tryPlace({ ...mark, text: tick }, 0);
  for (const label of [{ column: time.columns - 3, text: 'now', tone: 'dim' } as const, ...times]) tryPlace(label, 1);
  let end = time.columns - columns;
  const spans = placed
    .toSorted((a, b) => a.column - b.column)
    .flatMap(({ column, text, tone }) => {
      const blank = span(' '.repeat(column - end));
      end = column + measureWidth(text);
      return [blank, span(text, tone)];
    });
  return row(columns, spans);
}

/** Returns labels at round times, oldest first. */
function listTimes(time: TimeScale): Label[] {
  const perColumn = getColumnSeconds(time);
  const step = tickSeconds.find((seconds) => seconds / perColumn >= minTickColumns) ?? perColumn * time.columns;
  const count = Math.floor((time.columns * perColumn) / step);
  return Array.from({ length: count }, (_, index) => {
    const seconds = (count - index) * step;
    return { column: time.columns - Math.round(seconds / perColumn), text: `-${formatElapsed(seconds)}`, tone: 'dim' };
  });
}

/** Returns the marks with the most important ones first. */
function listMarks({ events, timeline = [] }: ClusterView) {
  const marks: { at: number; text: string; rank: number; tone: Tone }[] = [];
  for (const { at, kind, text, step, subjectName } of events) {
    if (kind === 'MARK') marks.push({ at, text, rank: 0, tone: 'accent' });
    else if (step) marks.push({ at, text: `${subjectName} ${step}`, rank: step === 'down' ? 1 : 3, tone: 'dim' });
  }
  for (const { kind, at, short } of timeline)
    if (kind === 'load') marks.push({ at, text: short, rank: 2, tone: 'dim' });
  return marks.sort((a, b) => a.rank - b.rank);
}
