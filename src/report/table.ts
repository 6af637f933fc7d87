import { plural } from '../model/basics/format.ts';
import { severityWords } from '../model/basics/severity-words.ts';
import { causeNote } from '../model/causes/cause-words.ts';
import { hasNoLeader, isQuorumHidden } from '../model/view/quorum.ts';
import type { ClusterView } from '../model/view/view.ts';
import { cleanLines } from '../text/clean.ts';
import type { Format } from './format.ts';
import { memberTable } from './member-table.ts';
import { factsParagraph, paragraph } from './paragraph.ts';

/** A block of plain text per sample: cluster, members, findings with what they come from; at most 80 columns, no escape sequences. */
export const table: Format = (view) =>
  cleanLines(`${clusterLines(view)}${memberTable(view)}${endpointLines(view)}${findingLines(view)}\n`);

/** Configured endpoints that belong to no member, with the reason; then the collector's notices. */
export function endpointLines(view: ClusterView, first = '?    '): string {
  const endpoints = view.endpoints.map(({ endpoint, error }) => `${endpoint}: ${error.text}`);
  return [...endpoints, ...(view.notices ?? [])].map((text) => paragraph(text, first)).join('');
}

/** The findings, each with the cause that it comes from. */
export function findingLines(view: ClusterView): string {
  return view.findings
    .map((finding) => {
      const note = causeNote(finding, view.causes);
      const text = `${finding.subjectName}: ${finding.text}${note === '' ? '' : ` (${note})`}`;
      return paragraph(text, `${severityWords[finding.severity].padEnd(4)} `);
    })
    .join('');
}

/** Time, quorum, leader and freshness of the data. */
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
