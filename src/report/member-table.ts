import { formatValue } from '../model/basics/format.ts';
import { hasNoQuota, type Reading } from '../model/basics/reading.ts';
import { severitySign } from '../model/basics/severity-words.ts';
import { type MetricId, registry } from '../model/metrics/registry.ts';
import { withShortNames } from '../model/view/short-view.ts';
import type { ClusterView, MemberView } from '../model/view/view.ts';
import { clean } from '../text/clean.ts';
import { reportWidth } from '../text/report-width.ts';
import { fit } from '../text/width.ts';
import { paragraph } from './paragraph.ts';

type Column = {
  readonly header: string;
  readonly width: number;
  readonly align: 'left' | 'right';
  readonly text: (member: MemberView) => string;
};

const metric = (id: MetricId, width: number): Column => ({
  header: (registry[id].column?.header ?? id).toUpperCase(),
  width,
  align: 'right',
  text: (member) => readingText(id, member.readings[id]),
});

const name: Column = { header: 'MEMBER', width: 13, align: 'left', text: (member) => clean(member.label) };
const role: Column = { header: 'ROLE', width: 9, align: 'left', text: (member) => member.role };
const version: Column = { header: 'VERSION', width: 7, align: 'left', text: ({ version }) => clean(version ?? '-') };
const sizes = [metric('dbSizeBytes', 6), metric('quotaUsedRatio', 6)];
const lag = metric('raftIndexLag', 6);
const fsync = metric('walFsyncP99', 8);
const commit = metric('backendCommitP99', 8);

const usualColumns: readonly Column[] = [
  name,
  role,
  // A restart that is over is no state of health.
  { header: 'HEALTH', width: 9, align: 'left', text: ({ health }) => (health === 'RESTARTED' ? 'ok' : health) },
  version,
  ...sizes,
  fsync,
  commit,
  lag,
];

/** What Status tells. A member that only answers is not said to be well: its disk was not looked at. */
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

/** The members, one line each, at most 80 columns; a breached value carries ! or !!, what needs more history is `...`. */
export function memberTable(view: ClusterView, wanted = usualColumns): string {
  const columns = dropToFit(wanted);
  const header = columns.map(({ header, width, align }) => fit(header, width, align));
  const { members } = withShortNames(view);
  const rows = members.map((member) => columns.map(({ text, width, align }) => fit(text(member), width, align)));
  return [header, ...rows].map((row) => `${row.join(' ').trimEnd()}\n`).join('');
}

/** Drops the least important columns until the table fits a narrow terminal. */
function dropToFit(wanted: readonly Column[]): readonly Column[] {
  let columns = wanted;
  for (const expendable of [version, ...sizes, lag, commit, fsync]) {
    if (columns.reduce((sum, { width }) => sum + width + 1, -1) <= reportWidth()) break;
    columns = columns.filter((column) => column !== expendable);
  }
  return columns;
}

/** Where each member is reached, as the member list has it; '' without that list. */
export function addressLines(view: ClusterView): string {
  return withShortNames(view)
    .members.map(({ label, sample: { peerUrls, clientUrls } }) => {
      const facts = [...peerUrls.map((url) => `peer ${url}`), ...clientUrls.map((url) => `client ${url}`)];
      return peerUrls.length === 0 ? '' : paragraph(facts.join(', '), `${fit(clean(label), name.width, 'left')} `);
    })
    .join('');
}

function readingText(id: MetricId, { value, level, unknown }: Reading): string {
  if (hasNoQuota({ unknown })) return 'none';
  if (value === undefined) return unknown?.reason === 'collecting' ? '...' : '-';
  return formatValue(value, registry[id].unit) + severitySign(level);
}
