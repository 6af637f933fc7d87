import { isDeepStrictEqual } from 'node:util';
import { memo, type ReactElement } from 'react';
import { selectTimeScale } from '../charts/charts.ts';
import { countBuckets, spreadBuckets, type TimeScale } from '../charts/scales.ts';
import { drawAxis } from '../charts/time-axis.tsx';
import { type Area, type Line, type PaneContext, pickArea, type Span } from '../pane.ts';
import { Lines } from '../widgets/lines.tsx';
import { cell, drawTitle, row, sanitize, span } from '../widgets/row.ts';

type LeadersProps = {
  readonly area: Area;
  readonly title: readonly Span[];
  readonly time: TimeScale;
  /** For each member, whether it was the leader at some time in each bucket. */
  readonly members: readonly { readonly label: string; readonly leads: readonly boolean[] }[];
};

/** Shows which member was the leader when. */
export const Leaders = memo(function Leaders(props: LeadersProps): ReactElement {
  return <Lines area={props.area} lines={drawLeaders(props)} />;
}, isDeepStrictEqual);

export function selectLeaders(context: PaneContext): LeadersProps {
  const { view } = context;
  const time = selectTimeScale(context);
  const [count, step] = [countBuckets(time), time.bucketSeconds * 1000];
  const startAt = (Math.floor(view.at / step) - count + 1) * step;
  const members = view.members.map(({ id, label }) => {
    const terms = view.leader.spans.filter((term) => term.id === id);
    const leads = Array.from({ length: count }, (_, bucket) =>
      terms.some(({ fromAt, toAt }) => fromAt < startAt + (bucket + 1) * step && toAt >= startAt + bucket * step),
    );
    return { label, leads };
  });
  return { area: pickArea(context), title: drawTitle(context, 'leaders', 'Leaders'), time, members };
}

export function drawLeaders({ area, title, time, members }: LeadersProps): Line[] {
  const { columns, look } = area;
  const glyph = look.glyphs === 'ascii' ? '#' : '▇';
  const lines = members.map(({ label, leads }) => {
    const bar = spreadBuckets(leads, time).map((isLeader) => (isLeader ? glyph : ' '));
    return row(columns, [cell(sanitize(label, look), columns - time.columns), span(bar.join(''), 'series')]);
  });
  return [row(columns, title), ...lines, drawAxis({ area, time, marks: [] })];
}
