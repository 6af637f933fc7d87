import { findDecidingCriterion } from '../../model/causes/ranking.ts';
import { isPresent } from '../../model/core/step.ts';
import { findPeerCertificate } from '../../model/sample/certificate-faults.ts';
import { type Problem, rankProblems } from '../../model/summary/problems.ts';
import { findClusterState } from '../../model/summary/states.ts';
import { assessCluster } from '../../model/summary/verdict.ts';
import type { ClusterView } from '../../model/view/view.ts';
import { describeWriteTarget, type WritesView } from '../../model/view/writes-view.ts';
import { clean } from '../../text/clean.ts';
import { stripUrlScheme } from '../../util/address.ts';
import { formatBytes, formatPerSecond, formatRatio } from '../../util/format.ts';
import { formatDay } from '../../util/time.ts';
import { formatCheckList, listCheckResults } from '../check-results.ts';
import { formatControlPlane } from '../control-plane-report.ts';
import { explainMissingData } from '../missing-data.ts';
import { adjustExitCode, formatReportOrigin, type ReportOptions } from '../report-options.ts';
import { formatEndpointErrors, formatMemberTable, formatMemberUrls, statusColumns } from '../table.ts';
import { wrapFacts, wrapLabeled, wrapParagraph, wrapParagraphs } from '../text-layout.ts';
import type { Brief } from './brief.ts';
import { formatProblemDetails } from './problem-details.ts';

export const detailsHint = 'Run etcdoc check -v for details';

/** What the brief report left out. For a healthy cluster that is only its notes, unless `verbose` is set. */
export function formatCheckDetails(view: ClusterView, brief: Brief, options: ReportOptions): string {
  const { disabled, from, quick, verbose = false } = options;
  const { causes, findings, help, advisories } = formatProblemDetails(view, brief, verbose);
  const members = view.members.filter((member) => !brief.members.includes(member));
  const table = members.length === 0 ? '' : formatMemberTable({ ...view, members }, quick ? statusColumns : undefined);
  const first =
    formatSection('MEMBERS', table) + formatSection('CAUSES', causes) + formatSection('FINDINGS', findings) + help;
  if (!verbose && brief.diagnosis.badge.label === 'HEALTHY' && view.rules === undefined) {
    const notes = first + formatSection('NOT MEASURED', formatEndpointErrors(view, bullet));
    return `${notes}${notes === '' ? '' : '\n'}${wrapParagraph(`${detailsHint}.`)}`;
  }
  const results = listCheckResults(view, disabled);
  const gaps = quick ? [] : explainMissingData(view, results, from?.samples, verbose);
  return [
    first,
    formatSection('RANKING', verbose ? wrapParagraphs(explainRanking(view), bullet) : ''),
    formatSection('WRITERS', formatTopWriters(view.writes)),
    formatClusterSection(view),
    formatSection('CERTIFICATES', verbose ? formatCertificates(view) : ''),
    formatSection('CONTROL PLANE', verbose ? formatControlPlane(view) : ''),
    formatSection('NOT MEASURED', formatUnreportedEndpoints(view, brief.text + first) + wrapParagraphs(gaps, bullet)),
    formatSection('ADVISORIES', advisories),
    formatSection('CHECKS', verbose ? formatCheckList(view, results) : ''),
    from ? `\n${formatExitCode(view, options)}${formatReportOrigin(from, view)}` : '',
  ].join('');
}

export const formatClusterSection = (view: ClusterView): string =>
  formatSection('CLUSTER', formatRaftState(view) + formatMemberUrls(view));

const bullet = '  - ';

const formatSection = (title: string, text: string): string => (text === '' ? '' : `\n${title}\n${text}`);

const formatExitCode = (view: ClusterView, options: ReportOptions): string =>
  `Exit code ${adjustExitCode(assessCluster(view, options.failOn).exitCode, options)}.\n`;

/** Says why each problem ranks below the one before it, and which possible causes were dropped. */
function explainRanking(view: ClusterView): readonly string[] {
  const problems = rankProblems(view, findClusterState(view)?.id);
  const name = ({ id, subject, subjectName }: Problem) => `[${id}]${subject === 'cluster' ? '' : ` on ${subjectName}`}`;
  return problems.flatMap((problem, index) => {
    const above = problems[index - 1];
    const reason = above && findDecidingCriterion(above, problem)?.text;
    const displaced = new Set(problem.displaced);
    return [
      above && `${name(problem)} ${reason ? `${reason}, so it ranks below` : 'has the same rank as'} ${name(above)}.`,
      ...[...displaced].map((id) => `${name(problem)} displaced [${id}], whose findings it explains.`),
    ].filter(isPresent);
  });
}

/** Omits what is unknown. */
function formatRaftState({ clusterId, quorum, term, revision, freshness }: ClusterView): string {
  const facts = [
    clusterId !== undefined && quorum.voters > 0 && `quorum needs ${quorum.needed} of ${quorum.voters}`,
    term !== undefined && `term ${term}`,
    revision !== undefined && `revision ${revision}`,
  ].filter((fact) => fact !== false);
  if (facts.length === 0) return '';
  return wrapFacts(freshness.state === 'stale' ? [...facts, 'data stale'] : facts, '  ');
}

/** Groups the certificates by expiry date, the earliest first. */
function formatCertificates({ members, certificates = [], at }: ClusterView): string {
  const served = members.flatMap(({ label, sample }) => [
    { what: `${label} serving certificate`, notAfter: sample.servingCertNotAfter },
    { what: `${label} peer certificate`, notAfter: findPeerCertificate(sample)?.notAfter },
  ]);
  const known = [...served, ...certificates].flatMap(({ what, notAfter }) =>
    notAfter === undefined ? [] : { what, notAfter },
  );
  const byDate = Map.groupBy(
    known.toSorted((a, b) => a.notAfter - b.notAfter),
    ({ notAfter }) => `  ${notAfter > at ? 'expires' : 'expired'} ${formatDay(notAfter)}  `,
  );
  return [...byDate]
    .map(([date, group]) =>
      wrapLabeled(
        group.map(({ what }) => what),
        date,
      ),
    )
    .join('');
}

/** Omits the endpoints whose address and error `printed` already contains. */
function formatUnreportedEndpoints(view: ClusterView, printed: string): string {
  const text = printed.replace(/\s+/g, ' ');
  const endpoints = view.endpoints.filter(
    ({ endpoint, error }) =>
      view.fallbackReason === undefined && !(text.includes(stripUrlScheme(endpoint)) && text.includes(error.text)),
  );
  return formatEndpointErrors({ ...view, endpoints }, bullet);
}

const maxWriters = 5;

/** One line per top writer, such as "  50/s   95%   15M/min  label-sync: configmaps in ci". */
function formatTopWriters(writes: WritesView | undefined): string {
  if (writes === undefined) return '';
  const lines = writes.writers.slice(0, maxWriters).map((writer) => {
    const { writesPerSecond, bytesPerSecond, share } = writer;
    const stats = [
      formatPerSecond(writesPerSecond).padStart(7),
      formatRatio(share).padStart(6),
      `${formatBytes(bytesPerSecond * 60).padStart(6)}/min`,
    ];
    const author = clean(writer.writer ?? '-');
    return `  ${stats.join(' ')}  ${author}: ${clean(describeWriteTarget(writer))}\n`;
  });
  return lines.join('') + (writes.problem === undefined ? '' : wrapParagraph(writes.problem, '  '));
}
