import { formatCauseNote } from '../model/causes/causes.ts';
import { getShownValue, hasNoQuota, type Reading } from '../model/core/reading.ts';
import { getSeverityMarker, severityLabels } from '../model/core/severity.ts';
import { type MetricId, metricRegistry } from '../model/metrics/registry.ts';
import { explainFailedSetup } from '../model/view/failed-discovery.ts';
import { formatApplyLag } from '../model/view/members/health.ts';
import { formatHealth } from '../model/view/nodes/reboots.ts';
import { hasNoLeader, isQuorumUnobservable } from '../model/view/quorum.ts';
import { shortenViewNames } from '../model/view/short-names.ts';
import type { ClusterView, MemberView } from '../model/view/view.ts';
import { clean, cleanLines } from '../text/clean.ts';
import { getReportWidth } from '../text/report-width.ts';
import { fitText, measureWidth } from '../text/width.ts';
import { formatValue, plural } from '../util/format.ts';
import { sumBy } from '../util/math.ts';
import { formatRfc3339 } from '../util/time.ts';
import type { ViewFormatter } from './report-options.ts';
import { wrapFacts, wrapParagraph, wrapParagraphs } from './text-layout.ts';

/** One block of plain text per sample, at most 80 columns wide and without escape sequences. */
export const formatViewTable: ViewFormatter = (fullView) => {
  const view = shortenViewNames(fullView);
  return cleanLines(
    `${formatClusterSummary(view)}${formatMemberTable(view)}${formatEndpointErrors(view)}${formatFindingLines(view)}\n`,
  );
};

/** Lists the configured endpoints that belong to no member, followed by the collector's notices. */
export function formatEndpointErrors(view: ClusterView, prefix = '?    '): string {
  const endpoints = view.endpoints.map(
    ({ endpoint, error }) => explainFailedSetup(view) ?? `${endpoint}: ${error.text}`,
  );
  return wrapParagraphs([...endpoints, ...(view.notices ?? [])], prefix);
}

function formatFindingLines(view: ClusterView): string {
  return view.findings
    .map((finding) => {
      const note = formatCauseNote(finding, view.causes);
      const text = `${finding.subjectName}: ${finding.text}${note === '' ? '' : ` (${note})`}`;
      return wrapParagraph(text, `${severityLabels[finding.severity].padEnd(4)} `);
    })
    .join('');
}

function formatClusterSummary(view: ClusterView): string {
  const { leader } = view;
  const facts = [
    ...describeQuorum(view),
    `leader ${leader.name ?? leader.id ?? (hasNoLeader(view) ? 'none' : 'unknown')}`,
    `term ${view.term ?? '-'}`,
    `revision ${view.revision ?? '-'}`,
    `etcd ${view.versions.join(', ') || '-'}`,
    `cluster ${view.clusterId ?? '-'}`,
    `data ${view.freshness.state}`,
    ...(view.windowSeconds === 0 ? [] : [`window ${view.windowSeconds}s`]),
  ];
  return wrapFacts(facts, `${formatRfc3339(view.at)}  `);
}

function describeQuorum(view: ClusterView): string[] {
  const { state, healthy, voters, unknown, canLose } = view.quorum;
  if (view.clusterId === undefined) return ['member list unknown'];
  if (isQuorumUnobservable(view)) return [`quorum ?/${voters} unknown`];
  // Without a leader no voter is healthy, and "0/3" would contradict "1 of 3 voters left".
  if (state !== 'ok' && healthy === 0) return [`quorum ${state}`];
  const margin = unknown === undefined ? `tolerates ${plural(canLose, '# failure')}` : `${unknown} unknown`;
  return [`quorum ${healthy}/${voters} ${state}`, margin];
}

type Column = {
  readonly header: string;
  readonly width: number;
  readonly align: 'left' | 'right';
  readonly formatCell: (member: MemberView, view: ClusterView) => string;
};

const createMetricColumn = (id: MetricId, width: number): Column => ({
  header: (metricRegistry[id].column?.header ?? id).toUpperCase(),
  width,
  align: 'right',
  formatCell: (member) => formatReadingCell(id, member.readings[id]),
});

const name: Column = { header: 'MEMBER', width: 13, align: 'left', formatCell: (member) => clean(member.label) };
const role: Column = { header: 'ROLE', width: 9, align: 'left', formatCell: (member) => member.role };
const version: Column = {
  header: 'VERSION',
  width: 7,
  align: 'left',
  formatCell: ({ version }) => clean(version ?? '-'),
};
const sizes = [createMetricColumn('dbSizeBytes', 6), createMetricColumn('quotaUsedRatio', 6)];
const lag: Column = {
  ...createMetricColumn('raftIndexLag', 6),
  formatCell: ({ readings }) => formatApplyLag(readings) ?? formatReadingCell('raftIndexLag', readings.raftIndexLag),
};
const fsync = createMetricColumn('walFsyncP99', 8);
const commit = createMetricColumn('backendCommitP99', 8);

const defaultColumns: readonly Column[] = [
  name,
  role,
  { header: 'HEALTH', width: 9, align: 'left', formatCell: (member, view) => formatHealth(view, member) },
  version,
  ...sizes,
  fsync,
  commit,
  lag,
];

/** The columns that need only Status. A reachable member is "up" rather than "ok", because its disk is unchecked. */
export const statusColumns: readonly Column[] = [
  name,
  role,
  { header: 'STATE', width: 9, align: 'left', formatCell: ({ health }) => (health === 'NOMETRICS' ? 'up' : health) },
  version,
  ...sizes,
  lag,
];

/** At most 80 columns wide. ! and !! mark a breached threshold, and `...` a value that needs more history. */
export function formatMemberTable(view: ClusterView, requested = defaultColumns): string {
  const columns = dropToFit(requested);
  const header = columns.map(({ header, width, align }) => fitText(header, width, align));
  const { members } = shortenViewNames(view);
  const rows = members.map((member) =>
    columns.map(({ formatCell, width, align }) => fitText(formatCell(member, view), width, align)),
  );
  return [header, ...rows].map((row) => `${row.join(' ').trimEnd()}\n`).join('');
}

/** Drops the least important columns until the table fits a narrow terminal. */
function dropToFit(requested: readonly Column[]): readonly Column[] {
  let columns = requested;
  for (const expendable of [version, ...sizes, lag, commit, fsync]) {
    if (sumBy(columns, ({ width }) => width + 1) - 1 <= getReportWidth()) break;
    columns = columns.filter((column) => column !== expendable);
  }
  return columns;
}

/** Lists each member's ID, full name and advertised URLs. Returns '' if the member list is unknown. */
export function formatMemberUrls(view: ClusterView): string {
  const { members } = shortenViewNames(view);
  const labelWidth = Math.min(name.width, Math.max(0, ...members.map(({ label }) => measureWidth(clean(label)))));
  return members
    .map(({ id, label, sample: { name: memberName, peerUrls, clientUrls } }) => {
      const fullName = label.startsWith(memberName) ? [] : [`name ${memberName}`];
      const facts = [
        `id ${id}`,
        ...fullName,
        ...peerUrls.map((url) => `peer ${url}`),
        ...clientUrls.map((url) => `client ${url}`),
      ];
      return peerUrls.length === 0 ? '' : wrapFacts(facts, `  ${fitText(clean(label), labelWidth, 'left')}  `);
    })
    .join('');
}

function formatReadingCell(id: MetricId, reading: Reading): string {
  const { level, unknown } = reading;
  const value = getShownValue(reading);
  if (hasNoQuota({ unknown })) return 'none';
  if (value === undefined) return unknown?.reason === 'collecting' ? '...' : '-';
  return formatValue(value, metricRegistry[id].unit) + getSeverityMarker(level);
}
