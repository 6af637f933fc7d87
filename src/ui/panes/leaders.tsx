import { isDeepStrictEqual } from 'node:util';
import { memo, type ReactElement } from 'react';
import { selectTimeScale } from '../charts/charts.ts';
import { drawAxis } from '../charts/time-axis.tsx';
import { countBuckets, spreadBuckets, type TimeScale } from '../charts/time-scale.ts';
import { listZoomKeys } from '../keys/key.ts';
import { type Area, type Line, type PaneContext, pickArea, type Span } from '../pane.ts';
import type { StackedPaneRecord } from '../records.ts';
import { Lines } from '../widgets/lines.tsx';
import { cell, drawTitle, row, sanitize, span } from '../widgets/row.ts';

type LeadersProps = {
  readonly area: Area;
  readonly title: readonly Span[];
  readonly time: TimeScale;
  /** For each member, whether it was the leader at some time in each bucket. */
  readonly members: readonly { readonly label: string; readonly wasLeader: readonly boolean[] }[];
};

/** Shows which member was the leader when. */
const Leaders = memo(function Leaders(props: LeadersProps): ReactElement {
  return <Lines area={props.area} lines={drawLeaders(props)} />;
}, isDeepStrictEqual);

export const leadersPane: StackedPaneRecord = {
  title: 'leaders',
  digit: '9',
  position: 30,
  requestRows: () => [],
  render: (context) => <Leaders {...selectLeaders(context)} />,
  keys: listZoomKeys,
};

export function selectLeaders(context: PaneContext): LeadersProps {
  const { view } = context;
  const time = selectTimeScale(context);
  const [count, step] = [countBuckets(time), time.bucketSeconds * 1000];
  const startAt = (Math.floor(view.at / step) - count + 1) * step;
  const members = view.members.map(({ id, label }) => {
    const terms = view.leader.spans.filter((term) => term.id === id);
    const wasLeader = Array.from({ length: count }, (_, bucket) =>
      terms.some(({ fromAt, toAt }) => fromAt < startAt + (bucket + 1) * step && toAt >= startAt + bucket * step),
    );
    return { label, wasLeader };
  });
  return { area: pickArea(context), title: drawTitle(context, 'leaders', 'Leaders'), time, members };
}

export function drawLeaders({ area, title, time, members }: LeadersProps): Line[] {
  const { columns, display } = area;
  const glyph = display.glyphs === 'ascii' ? '#' : '▇';
  const lines = members.map(({ label, wasLeader }) => {
    const bar = spreadBuckets(wasLeader, time).map((isLeader) => (isLeader ? glyph : ' '));
    return row(columns, [cell(sanitize(label, display), columns - time.columns), span(bar.join(''), 'series')]);
  });
  return [row(columns, title), ...lines, drawAxis({ area, time, marks: [] })];
}
