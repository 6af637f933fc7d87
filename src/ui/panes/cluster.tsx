import { isDeepStrictEqual } from 'node:util';
import { memo, type ReactElement } from 'react';
import { getBackupAgeSeconds } from '../../model/sample/backup-sample.ts';
import { findPeerCertificate } from '../../model/sample/certificate-faults.ts';
import { measureLeaderTenure } from '../../model/view/leadership.ts';
import { countActiveLeases } from '../../model/view/leases.ts';
import type { ClusterView } from '../../model/view/view.ts';
import { measureWidth } from '../../text/width.ts';
import { formatInteger } from '../../util/format.ts';
import { sum } from '../../util/math.ts';
import { type Area, type Line, type PaneContext, pickArea, type Span } from '../pane.ts';
import type { StackedPaneRecord } from '../records.ts';
import { isCalm, type RowRequest, type StackShape } from '../stacks.ts';
import { formatCoarseAge } from '../widgets/format.ts';
import { Lines } from '../widgets/lines.tsx';
import { cell, measureSpans, row, span } from '../widgets/row.ts';

type ClusterProps = { readonly area: Area; readonly figures: readonly ClusterFigure[] };

/** A row of the Cluster block. Lower ranks stay longest when the figures have to share a line. */
export type ClusterFigure = { readonly label: string; readonly value: string; readonly rank: number };

/** Figures about the whole cluster: one per row, or side by side if the pane is too low for that. */
export const Cluster = memo(function Cluster(props: ClusterProps): ReactElement {
  return <Lines area={props.area} lines={drawCluster(props)} />;
}, isDeepStrictEqual);

export const clusterPane: StackedPaneRecord = {
  title: 'cluster',
  digit: undefined,
  position: 10,
  requestRows: requestClusterRows,
  render: (context) => <Cluster area={pickArea(context)} figures={listClusterFigures(context.view)} />,
  // It has nothing to select or zoom.
  keys: undefined,
};

/** In a stack with charts, the figures share one or two lines. */
function requestClusterRows({ view, diagnosis }: PaneContext, { kind }: StackShape): RowRequest[] {
  const count = listClusterFigures(view).length;
  if (count === 0) return [];
  if (kind === 'only') return isCalm(diagnosis) ? [{ priority: 'overview', min: 1, max: Math.min(2, count) }] : [];
  return [{ priority: isCalm(diagnosis) ? 'overview' : 'spare', min: kind === 'large' ? 2 : 1 + count }];
}

/** Unknown figures are left out. */
export function listClusterFigures(view: ClusterView): readonly ClusterFigure[] {
  const { totals, revision, members } = view;
  const leases = countActiveLeases(members);
  const figures = [
    { label: 'keys', value: totals.keys === undefined ? undefined : formatInteger(totals.keys), rank: 0 },
    { label: 'revision', value: revision === undefined ? undefined : formatInteger(revision), rank: 6 },
    { label: 'watchers', value: describeWatchers(view), rank: 4 },
    { label: 'leases', value: leases ? `at least ${formatInteger(leases)}` : undefined, rank: 5 },
    { ...describeTenure(view), rank: 1 },
    { ...describeFirstExpiry(view), rank: 2 },
    { label: 'newest backup', value: describeBackup(view), rank: 3 },
  ];
  return figures.filter((figure): figure is ClusterFigure => figure.value !== undefined);
}

/** Each member counts only its own watchers. */
function describeWatchers({ members }: ClusterView): string | undefined {
  const serving = members.filter(({ access }) => access !== 'down');
  const counts = serving.flatMap(({ readings }) => readings.watchers.value ?? []);
  const total = sum(counts);
  if (counts.length > 0 && counts.length === serving.length) return formatInteger(total);
  return total === 0 ? undefined : `at least ${formatInteger(total)}`;
}

function describeTenure(view: ClusterView): { label: string; value: string | undefined } {
  const tenure = measureLeaderTenure(view);
  if (tenure === undefined || (tenure.basis === 'observed' && tenure.seconds < 60))
    return { label: 'raft term', value: view.term?.toString() };
  const age = formatCoarseAge(tenure.seconds);
  const text = { exact: age, observed: `at least ${age}`, estimated: `about ${age} or more` }[tenure.basis];
  return { label: 'leader for', value: view.term === undefined ? text : `${text} (term ${view.term})` };
}

/** Covers the certificates that the cert-expiry check sees. */
function describeFirstExpiry({ members, certificates = [], at }: ClusterView) {
  const times = [
    ...members.flatMap(({ sample }) => [sample.servingCertNotAfter, findPeerCertificate(sample)?.notAfter]),
    ...certificates.map(({ notAfter }) => notAfter),
  ].filter((time) => time !== undefined);
  const seconds = (Math.min(...times) - at) / 1000;
  if (seconds < 0) return { label: 'first cert expired', value: `${formatCoarseAge(-seconds)} ago` };
  return { label: 'first cert expires', value: times.length === 0 ? undefined : `in ${formatCoarseAge(seconds)}` };
}

/** Only the daemon verifies snapshots. */
function describeBackup({ backups, snapshotFileAt, at }: ClusterView): string | undefined {
  const verifiedAge = getBackupAgeSeconds(backups, at);
  if (verifiedAge !== undefined) return `${formatCoarseAge(verifiedAge)} ago`;
  if (snapshotFileAt === undefined || snapshotFileAt > at) return undefined;
  return `${formatCoarseAge((at - snapshotFileAt) / 1000)} ago (local file)`;
}

function drawCluster({ area, figures }: ClusterProps): Line[] {
  const { columns, rows } = area;
  if (rows <= figures.length) return drawInline(figures, area);
  const lines = figures.map(({ label, value }) =>
    row(columns, [cell(label, columns - measureWidth(value), 'dim'), span(value)]),
  );
  return [row(columns, [span('Cluster', 'bold')]), ...lines];
}

/** Puts each figure on the first line that has room for it. */
function drawInline(figures: readonly ClusterFigure[], { columns, rows }: Area): Line[] {
  const title = 'Cluster';
  const lines = Array.from({ length: rows }, (_, index): Span[] => [
    cell(index === 0 ? title : '', title.length, 'bold'),
  ]);
  for (const { label, value } of figures.toSorted((a, b) => a.rank - b.rank)) {
    const spans = [span(`   ${label} `, 'dim'), span(value)];
    lines.find((line) => measureSpans(line) + measureSpans(spans) <= columns)?.push(...spans);
  }
  return lines.map((spans) => row(columns, spans));
}
