import { formatValue, plural } from '../model/basics/format.ts';
import { hasNoQuota, type Reading } from '../model/basics/reading.ts';
import { severitySign, severityWords } from '../model/basics/severity.ts';
import { causeNote } from '../model/causes/cause-words.ts';
import { type MetricId, registry } from '../model/metrics/registry.ts';
import { hasNoLeader, isQuorumHidden } from '../model/view/quorum.ts';
import { withShortNames } from '../model/view/short-view.ts';
import type { ClusterView, MemberView } from '../model/view/view.ts';
import { clean, cleanLines } from '../text/clean.ts';
import { reportWidth } from '../text/report-width.ts';
import { fit } from '../text/width.ts';
import type { Format } from './format.ts';
import { factsParagraph, paragraph } from './paragraph.ts';

/** One block of plain text per sample, at most 80 columns wide and without escape sequences. */
export const table: Format = (view) =>
  cleanLines(`${clusterLines(view)}${memberTable(view)}${endpointLines(view)}${findingLines(view)}\n`);

/** Lists the configured endpoints that belong to no member, followed by the collector's notices. */
export function endpointLines(view: ClusterView, prefix = '?    '): string {
  const endpoints = view.endpoints.map(({ endpoint, error }) => `${endpoint}: ${error.text}`);
  return [...endpoints, ...(view.notices ?? [])].map((text) => paragraph(text, prefix)).join('');
}

export function findingLines(view: ClusterView): string {
  return view.findings
    .map((finding) => {
      const note = causeNote(finding, view.causes);
      const text = `${finding.subjectName}: ${finding.text}${note === '' ? '' : ` (${note})`}`;
      return paragraph(text, `${severityWords[finding.severity].padEnd(4)} `);
    })
    .join('');
}

export function clusterLines(view: ClusterView): string {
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
  return factsParagraph(facts, `${stamp(view.at)}  `);
}

/** RFC 3339, whole seconds. */
export function stamp(at: number): string {
  return new Date(at).toISOString().replace(/\.\d+Z$/, 'Z');
}

function describeQuorum(view: ClusterView): string[] {
  const { state, healthy, voters, unknown, canLose } = view.quorum;
  if (view.clusterId === undefined) return ['member list unknown'];
  if (isQuorumHidden(view)) return [`quorum ?/${voters} unknown`];
  // Without a leader no voter is healthy, and "0/3" would contradict "1 of 3 voters left".
  if (state !== 'ok' && healthy === 0) return [`quorum ${state}`];
  const margin = unknown === undefined ? `tolerates ${plural(canLose, '# failure')}` : `${unknown} unknown`;
  return [`quorum ${healthy}/${voters} ${state}`, margin];
}

type Column = {
  readonly header: string;
  readonly width: number;
  readonly align: 'left' | 'right';
  readonly text: (member: MemberView) => string;
};

const createMetricColumn = (id: MetricId, width: number): Column => ({
  header: (registry[id].column?.header ?? id).toUpperCase(),
  width,
  align: 'right',
  text: (member) => formatReadingCell(id, member.readings[id]),
});

const name: Column = { header: 'MEMBER', width: 13, align: 'left', text: (member) => clean(member.label) };
const role: Column = { header: 'ROLE', width: 9, align: 'left', text: (member) => member.role };
const version: Column = { header: 'VERSION', width: 7, align: 'left', text: ({ version }) => clean(version ?? '-') };
const sizes = [createMetricColumn('dbSizeBytes', 6), createMetricColumn('quotaUsedRatio', 6)];
const lag = createMetricColumn('raftIndexLag', 6);
const fsync = createMetricColumn('walFsyncP99', 8);
const commit = createMetricColumn('backendCommitP99', 8);

const defaultColumns: readonly Column[] = [
  name,
  role,
  // A completed restart is not a health problem.
  { header: 'HEALTH', width: 9, align: 'left', text: ({ health }) => (health === 'RESTARTED' ? 'ok' : health) },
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
  {
    header: 'STATE',
    width: 9,
    align: 'left',
    text: ({ health }) => (health === 'NOMETRICS' ? 'up' : health),
  },
  version,
  ...sizes,
  lag,
];

/** At most 80 columns wide. ! and !! mark a breached threshold, and `...` a value that needs more history. */
export function memberTable(view: ClusterView, requested = defaultColumns): string {
  const columns = dropToFit(requested);
  const header = columns.map(({ header, width, align }) => fit(header, width, align));
  const { members } = withShortNames(view);
  const rows = members.map((member) => columns.map(({ text, width, align }) => fit(text(member), width, align)));
  return [header, ...rows].map((row) => `${row.join(' ').trimEnd()}\n`).join('');
}

/** Drops the least important columns until the table fits a narrow terminal. */
function dropToFit(requested: readonly Column[]): readonly Column[] {
  let columns = requested;
  for (const expendable of [version, ...sizes, lag, commit, fsync]) {
    if (columns.reduce((sum, { width }) => sum + width + 1, -1) <= reportWidth()) break;
    columns = columns.filter((column) => column !== expendable);
  }
  return columns;
}

/** Lists each member's advertised URLs. Returns '' if the member list is unknown. */
export function addressLines(view: ClusterView): string {
  return withShortNames(view)
    .members.map(({ label, sample: { peerUrls, clientUrls } }) => {
      const facts = [...peerUrls.map((url) => `peer ${url}`), ...clientUrls.map((url) => `client ${url}`)];
      return peerUrls.length === 0 ? '' : paragraph(facts.join(', '), `${fit(clean(label), name.width, 'left')} `);
    })
    .join('');
}

function formatReadingCell(id: MetricId, { value, level, unknown }: Reading): string {
  if (hasNoQuota({ unknown })) return 'none';
  if (value === undefined) return unknown?.reason === 'collecting' ? '...' : '-';
  return formatValue(value, registry[id].unit) + severitySign(level);
}
