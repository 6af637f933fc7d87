import { formatCount, formatSeconds } from '../../model/basics/format.ts';
import { withSeveritySign } from '../../model/basics/severity-words.ts';
import { type HistogramWindow, histogramWindow } from '../../model/metrics/histogram-window.ts';
import { quantileOf } from '../../model/metrics/quantile.ts';
import type { Levels } from '../../model/metrics/registry.ts';
import { roundTripSpread } from '../../model/metrics/round-trip-spread.ts';
import { boundsOf } from '../../model/metrics/thresholds.ts';
import { labelAmong } from '../../model/sample/labels.ts';
import type { MemberView } from '../../model/view/view.ts';
import { toneOf } from '../charts/ramp.ts';
import type { Line } from '../pane.ts';
import { eventEntries } from '../widgets/event-entries.ts';
import { entryLines } from '../widgets/event-lines.ts';
import { duration, figure } from '../widgets/figure.ts';
import { cell, foreign, row, span, twoBlocks } from '../widgets/row.ts';
import {
  accessFields,
  controlPlaneFields,
  hostFields,
  identityFields,
  processFields,
  raftFields,
} from './detail-fields.ts';
import { type Field, fieldLines } from './fields.ts';
import { type OverlayProps, page } from './overlay.ts';

const eventsShown = 20;

/** Everything known about the selected member: who it is, how it was asked, its latencies with their buckets, its peers, its last events. */
export function detailLines(props: OverlayProps): Line[] {
  const { view, state, columns, look } = props;
  const member = view.members.find(({ id }) => id === state.selected) ?? view.members[0];
  if (member === undefined) return page('Member', [row(columns, [span('no member is known yet', 'dim')])], 0, props);
  const sections = (fields: Readonly<Record<string, readonly Field[]>>, wide: number) =>
    Object.entries(fields).flatMap(([heading, own]) =>
      own.length === 0 ? [] : [row(wide, [span(heading, 'bold')]), ...fieldLines(own, wide)],
    );
  const left = {
    Member: identityFields(member, view, look),
    'Raft and database': raftFields(member, look),
    'Kubernetes control plane': controlPlaneFields(view, look),
  };
  const right = {
    Connection: accessFields(member, props),
    Process: processFields(member, props),
    'Mean peer RTT': peerFields(member, props),
    Host: hostFields(member, look),
  };
  const lines: Line[] = [
    ...latencyLines(member, props),
    ...twoBlocks(columns, 110, (wide) => [sections(left, wide), sections(right, wide)]),
    row(columns, [span(`Last ${eventsShown} events`, 'bold')]),
    ...memberEvents(member, props),
  ];
  return page(
    `Member ${foreign(
      labelAmong(
        view.members.map(({ sample }) => sample),
        member.sample,
      ),
      look,
    )}`,
    lines,
    state.overlayScroll ?? 0,
    props,
  );
}

function peerFields(member: MemberView, { view, look, host: { monitor }, state }: OverlayProps): Field[] {
  return view.members
    .filter(({ id }) => id !== member.id)
    .map((peer) => {
      const { value, observations, level } = view.rtt[member.id]?.[peer.id] ?? {};
      const seen = observations === undefined ? '' : `  of ${observations} observations`;
      const spread = roundTripSpread(monitor, state.paused ?? monitor.newest, member.id, peer.id);
      const range = spread
        ? `; recently ${formatSeconds(spread.least)} to ${formatSeconds(spread.most)}, standard deviation ${formatSeconds(spread.deviation)}`
        : '';
      return [
        foreign(peer.label, look),
        value === undefined ? '-' : withSeveritySign(`${(value * 1000).toFixed(1)} ms`, level) + seen + range,
      ];
    });
}

function memberEvents(member: MemberView, props: OverlayProps): Line[] {
  const entries = eventEntries(props, member.id).slice(0, eventsShown);
  const { columns, look } = props;
  return entries.length > 0
    ? entries.flatMap((entry) => entryLines(entry(), columns, look))
    : [row(props.columns, [span('none', 'dim')])];
}

const quantiles = [0.5, 0.9, 0.99, 0.999];
const families = [
  ['walFsyncP99', 'WAL fsync', 'etcd_disk_wal_fsync_duration_seconds'],
  ['backendCommitP99', 'backend commit', 'etcd_disk_backend_commit_duration_seconds'],
] as const;

/** Quantiles and buckets of the two disk histograms in the window, beside each other where there is room. */
function latencyLines(member: MemberView, props: OverlayProps): Line[] {
  const { columns, host, state, view } = props;
  const { monitor } = host;
  const number = state.paused ?? monitor.newest;
  const linesOf = ([metric, title, family]: (typeof families)[number], wide: number) => {
    const window = histogramWindow(monitor, member.id, family, view.windowSeconds, number);
    return histogramLines(boundsOf(view, metric), title, window, wide);
  };
  return twoBlocks(columns, 110, (wide) => [linesOf(families[0], wide), linesOf(families[1], wide)]);
}

function histogramLines(
  levels: Levels | undefined,
  title: string,
  window: HistogramWindow | undefined,
  columns: number,
): Line[] {
  if (!window) return [row(columns, [span(title, 'bold'), span('  no observations in the window', 'dim')])];
  const { bounds, counts } = window.buckets;
  const total = counts.reduce((sum, count) => sum + count, 0);
  const head = row(columns, [
    span(title, 'bold'),
    span(`  ${formatCount(total)} observations in ${duration(window.seconds)}${total < 100 ? ', few' : ''}`, 'dim'),
  ]);
  const values = quantiles.map((q) => quantileOf(window.buckets, q)?.value);
  const figures = quantiles.flatMap((q, index) => {
    const value = values[index];
    return [
      span(`  p${q * 100} `, 'dim'),
      span(value === undefined ? '-' : formatSeconds(value), toneOf(value, levels)),
    ];
  });
  const first = counts.findIndex((count) => count > 0);
  const last = counts.findLastIndex((count) => count > 0);
  const most = Math.max(...counts);
  const buckets = counts.slice(Math.max(0, first), last + 1).map((count, offset) => {
    const at = Math.max(0, first) + offset;
    const low = at === 0 ? 0 : (bounds[at - 1] ?? 0);
    const high = bounds[at] ?? Number.POSITIVE_INFINITY;
    const room = Math.max(0, columns - 30);
    const bar = '#'.repeat(count > 0 ? Math.max(1, Math.round((count / most) * room)) : 0);
    return row(columns, [
      cell(`(${bound(low)}, ${bound(high)}] ms`, 18, 'dim', 'right'),
      cell(formatCount(count), 8, 'plain', 'right'),
      span('  '),
      span(bar, toneOf(low, levels)),
    ]);
  });
  return [head, row(columns, figures), ...buckets];
}

/** Bounds of buckets are exact: a bucket is named as etcd names it, in ms. */
function bound(seconds: number): string {
  return Number.isFinite(seconds) ? figure(seconds, 'seconds').replace(/\.0$/, '') : 'inf';
}
