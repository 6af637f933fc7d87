import { hasNoQuota } from '../../../model/core/reading.ts';
import { getSeverityMarker, isBreached, severityLabels } from '../../../model/core/severity.ts';
import { type MetricId, metricRegistry } from '../../../model/metrics/registry.ts';
import { formatAlignedTable, wrapLabeled, wrapParagraph, wrapSteps } from '../../../report/text-layout.ts';
import { formatValue } from '../../../util/format.ts';
import {
  type AssessedMember,
  describeSavedFinding,
  mergeSharedFindings,
  type SavedAssessment,
} from '../model/saved/assess.ts';
import { sinceStartMetrics } from '../model/saved/cluster.ts';
import { listNextSteps } from '../model/saved/steps.ts';

/** `files` has the names of the files that were used. */
type SavedResult = SavedAssessment & { readonly files: readonly string[] };

type SavedReport = SavedResult & {
  /** The arguments that had saved output. */
  readonly paths: readonly string[];
  /** The arguments that have server logs, and those that have nothing of use. */
  readonly logPaths: readonly string[];
  readonly skippedPaths: readonly string[];
};

const gauges: readonly MetricId[] = ['dbSizeBytes', 'dbInUseRatio', 'quotaUsedRatio', 'raftIndexLag'];

const totals: readonly (readonly [MetricId, string])[] = [
  ['walFsyncP99', 'FSYNC P99'],
  ['backendCommitP99', 'COMMIT P99'],
  ['peerRttP99', 'MEAN RTT'],
  ['leaderChanges', 'LEADER CHANGES'],
];

const totalsNote = "These figures are totals since each member's start, not current values.";

/** Formats everything below the headline. */
export function formatSavedDetails(report: SavedResult, isVerbose: boolean): string {
  const { level, findings, gaps, members, files, clientErrors, notChecked } = report;
  const max = isVerbose ? Infinity : 6;
  const limit = (texts: readonly string[]) =>
    texts.length > max ? [...texts.slice(0, max), `and ${texts.length - max} more (use -v)`] : texts;
  // The headline is the first problem, or else the first question.
  const otherGaps = gaps.slice(level === 'unknown' && report.questions.length > 0 ? 1 : 0);
  const reasons = mergeSharedFindings(findings, members.length)
    .slice(isBreached(level) ? 1 : 0)
    .map((one) => wrapParagraph(describeSavedFinding(one), `${severityLabels[one.severity]}  `));
  const sections = [
    reasons.join('') +
      limit(otherGaps)
        .map((gap) => wrapParagraph(gap, '?     '))
        .join('') +
      wrapSteps(report.steps, 'do    '),
    formatMembers(members),
    formatTotals(members.filter(({ hasPage }) => hasPage)),
    [
      wrapLabeled(limit(files.map((file) => describeFile(file, members))), 'saved output  '),
      wrapLabeled(limit(clientErrors), 'etcdctl log   '),
      wrapLabeled([notChecked.join(', ')], 'not checked   '),
    ].join(''),
  ];
  return sections.filter(Boolean).join('\n');
}

/** An entry of `files` in `inspect -o json`. */
export function toSavedJson(report: SavedReport) {
  const { level, headline, findings, paths, files, logPaths, skippedPaths, gaps, notChecked, clientErrors } = report;
  const notes = findings.map((finding) => {
    const { check, severity, subjectName: subject, value = null, threshold = null, remedy } = finding;
    return { check, severity, subject, value, threshold, text: describeSavedFinding(finding), steps: [remedy] };
  });
  const members = report.members.map(toMemberJson);
  return {
    path: paths[0],
    kind: 'saved-output',
    savedOutput: { files, members, gaps, notChecked, clientErrors, logPaths, skippedPaths },
    judgement: { level, headline: `${headline}.`, notes, steps: listNextSteps(level, report.questions) },
  };
}

function toMemberJson({ id, isIdentified, label, role, state, version, readings, files, startedAt }: AssessedMember) {
  const toValues = (ids: readonly MetricId[]) => Object.fromEntries(ids.map((id) => [id, readings[id].value ?? null]));
  return {
    id: isIdentified ? id : null,
    name: label,
    role,
    state,
    version: version ?? null,
    startedAt: formatStart(startedAt),
    values: toValues([...gauges, 'dbInUseBytes', 'quotaBytes']),
    sinceStart: toValues(sinceStartMetrics),
    files,
  };
}

/** Returns null for a missing or invalid time. */
const formatStart = (at = Number.NaN): string | null => new Date(at).toJSON();

/** A page has no member name, so the reader needs to know which file a row comes from. */
function describeFile(file: string, members: readonly AssessedMember[]): string {
  const [only, ...others] = members.filter(({ files }) => files.includes(file));
  return only && others.length === 0 && members.length > 1 ? `${file} (${only.label})` : file;
}

function formatMembers(members: readonly AssessedMember[]): string {
  const headers = gauges.map((id) => metricRegistry[id].column?.header.toUpperCase() ?? id);
  return formatTable(['ROLE', 'STATE', 'VERSION', ...headers], members, (member) => [
    member.role === 'unknown' ? undefined : member.role,
    member.state,
    member.version?.slice(0, 16),
    ...gauges.map((id) => formatCell(member, id)),
  ]);
}

function formatTotals(members: readonly AssessedMember[]): string {
  const table = formatTable(['STARTED', ...totals.map(([, header]) => header)], members, (member) => [
    formatStart(member.startedAt)?.slice(0, 10),
    ...totals.map(([id]) => formatCell(member, id)),
  ]);
  return table && wrapParagraph(totalsNote) + table;
}

/** Undefined if the member has no value. */
type Cell = string | undefined;

/** Omits the columns for which no member has a value. */
function formatTable(
  headers: readonly string[],
  members: readonly AssessedMember[],
  toCells: (member: AssessedMember) => readonly Cell[],
): string {
  const rows = members.map((member) => [member.label, ...toCells(member)]);
  const dropEmpty = (cells: readonly Cell[]) =>
    cells.filter((_, i) => rows.some((row) => row[i] !== undefined)).map((cell) => cell ?? '-');
  const columns = dropEmpty(['MEMBER', ...headers]);
  return columns.length < 2 ? '' : formatAlignedTable({ columns, rows: rows.map(dropEmpty) });
}

function formatCell({ readings }: AssessedMember, id: MetricId): Cell {
  const { value, level } = readings[id];
  if (value === undefined) return hasNoQuota(readings[id]) ? 'none' : undefined;
  return formatValue(value, metricRegistry[id].unit) + getSeverityMarker(level);
}
