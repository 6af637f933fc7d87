import { formatCount, formatSeconds } from '../../model/basics/format.ts';
import { isBeyondBound } from '../../model/basics/severity.ts';
import { withSeveritySign } from '../../model/basics/severity-words.ts';
import { type HistogramWindow, histogramWindow } from '../../model/metrics/histogram-window.ts';
import { quantileOf } from '../../model/metrics/quantile.ts';
import type { Levels } from '../../model/metrics/registry.ts';
import { roundTripSpread } from '../../model/metrics/round-trip-spread.ts';
import { boundsOf, exceededBound } from '../../model/metrics/thresholds.ts';
import { labelAmong } from '../../model/sample/labels.ts';
import type { MemberView } from '../../model/view/view.ts';
import type { Line, Tone } from '../pane.ts';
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
  stateFields,
} from './detail-fields.ts';
import { type Field, fieldLines } from './fields.ts';
import { type OverlayProps, page } from './overlay.ts';

const recentEvents = 5;
const maxEvents = 20;

/** Shows everything about the selected member, starting with its state and recent events. */
export function detailLines(props: OverlayProps): Line[] {
  const { view, state, columns, look } = props;
  const member = view.members.find(({ id }) => id === state.selected) ?? view.members[0];
  if (member === undefined) return page('Member', [row(columns, [span('no member is known yet', 'dim')])], 0, props);
  const sections = (fields: Readonly<Record<string, readonly Field[]>>, wide: number) =>
    Object.entries(fields).flatMap(([heading, own]) =>
      own.length === 0 ? [] : [row(wide, [span(heading, 'bold')]), ...fieldLines(own, wide)],
    );
  const left = {
    Identity: identityFields(member, view, look),
    'Raft and database': raftFields(member, look),
    'Kubernetes control plane': controlPlaneFields(view, look),
  };
  const right = {
    Connection: accessFields(member, props),
    Process: processFields(member, props),
    'Mean peer RTT': peerFields(member, props),
    Host: hostFields(member, look),
  };
  const entries = eventEntries(props, member.id);
  const eventLines = (from: number, to: number) =>
    entries.slice(from, to).flatMap((entry) => entryLines(entry(), columns, look));
  const [recent, earlier] = [eventLines(0, recentEvents), eventLines(recentEvents, maxEvents)];
  const lines: Line[] = [
    ...fieldLines(stateFields(member, view, look), columns),
    row(columns, [span('Recent events', 'bold')]),
    ...(recent.length > 0 ? recent : [row(columns, [span('  none', 'dim')])]),
    ...twoBlocks(columns, 110, (wide) => [sections(left, wide), sections(right, wide)]),
    ...latencyLines(member, props),
    ...(earlier.length > 0 ? [row(columns, [span('Earlier events', 'bold')]), ...earlier] : []),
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
    // Values have an alert's color only while the member's reading has it too.
    const levels = isBeyondBound(member.readings[metric].level) ? boundsOf(view, metric) : undefined;
    return histogramLines(levels, title, window, wide);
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
      value === undefined ? span('-') : span(formatSeconds(value), toneOf(value, levels)),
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
      cell(`${bound(low)} to ${bound(high)} ms`, 18, 'dim', 'right'),
      cell(formatCount(count), 8, 'plain', 'right'),
      span('  '),
      span(bar, toneOf(low, levels)),
    ]);
  });
  return [head, row(columns, figures), ...buckets];
}

const toneOf = (value: number, levels: Levels = {}): Tone => exceededBound(value, levels)?.severity ?? 'plain';

/** Bounds of buckets are exact: a bucket is named as etcd names it, in ms. */
function bound(seconds: number): string {
  return Number.isFinite(seconds) ? figure(seconds, 'seconds').replace(/\.0$/, '') : 'inf';
}
