import { getAlertDelay } from '../model/alerts/alert-delay.ts';
import { nodeShellAdvice } from '../model/checks/network/address-unknown.ts';
import { maxNamedEndpoints } from '../model/checks/network/endpoints.ts';
import { insertExportsStep } from '../model/commands/etcdctl.ts';
import { severityLabels } from '../model/core/severity.ts';
import { type Step, toShortStep } from '../model/core/step.ts';
import { findDenialReason } from '../model/sample/connection-errors.ts';
import type { SampleError } from '../model/sample/sample.ts';
import { type Diagnosis, getDiagnosis } from '../model/summary/diagnosis.ts';
import { describeAlertDelay } from '../model/summary/problems.ts';
import { getBadge } from '../model/summary/states.ts';
import { listPendingChecks, listUnconfirmed } from '../model/summary/unconfirmed.ts';
import { assessCluster, type FailOn } from '../model/summary/verdict.ts';
import { type Cause, formatCause, isExplained } from '../model/view/cause.ts';
import type { Finding } from '../model/view/finding.ts';
import { hasUnseenNode } from '../model/view/quorum.ts';
import { shortenViewNames } from '../model/view/short-names.ts';
import type { ClusterView } from '../model/view/view.ts';
import { describeWriteTarget, type WritesView } from '../model/view/writes-view.ts';
import { clean, cleanLines, type PrintableText, redactUrls } from '../text/clean.ts';
import { getReportWidth } from '../text/report-width.ts';
import { formatBytes, formatPerSecond, formatRatio } from '../util/format.ts';
import { sumBy } from '../util/math.ts';
import { joinFirstFew } from '../util/strings.ts';
import { formatCheckList, listCheckResults } from './check-results.ts';
import { formatControlPlane } from './control-plane-report.ts';
import { explainMissingData } from './missing-data.ts';
import { formatReportOrigin, type ReportOptions, type ViewFormatter } from './report-options.ts';
import {
  formatClusterSummary,
  formatEndpointErrors,
  formatFindingLines,
  formatMemberTable,
  formatMemberUrls,
  statusColumns,
} from './table.ts';
import { wrapParagraph, wrapParagraphs, wrapStep, wrapSteps } from './text-layout.ts';

/** The full text report of `check`. */
export const formatCheckReport: ViewFormatter = (fullView, { failOn, from, disabled, verbose }) => {
  const view = shortenViewNames(fullView);
  if (view.kubernetes?.problem !== undefined) return formatKubernetesProblem(view.kubernetes.problem);
  const isCompact = !verbose && getBadge(view).label === 'HEALTHY' && view.rules === undefined;
  const results = listCheckResults(view, disabled);
  const problems = view.findings.filter((finding) => !isAdvisory(finding));
  const findings = formatFindings({ ...view, findings: isCompact ? problems.map(dropSetupAdvice) : problems }, verbose);
  const table = view.members.length === 0 ? '' : formatMemberTable(view);
  const causes = formatSection('CAUSES', view.causes.map(formatCauseBlock).join(''));
  const summary = [wrapParagraph(formatVerdict(view, failOn)), formatDiagnosis(view), formatNotConfirmed(view)];
  const footer = [formatNotChecked(view, disabled), formatAdvisories(view)].join('');
  const parts = isCompact
    ? [
        ...summary,
        formatSection('', table),
        causes,
        formatSection('', findings),
        formatSection('', formatEndpointErrors(view, '') + footer + formatDetailsHint()),
      ]
    : [
        ...summary,
        formatNotChecked(view, disabled),
        formatClusterSummary(view),
        formatSection('MEMBERS', table),
        causes,
        formatSection('FINDINGS', findings),
        formatSection('ADDRESSES', formatMemberUrls(view)),
        formatSection('CONTROL PLANE', verbose ? formatControlPlane(view) : ''),
        formatSection('WRITERS', formatTopWriters(view.writes)),
        formatSection(
          'NOT MEASURED',
          formatNotMeasured(view, explainMissingData(view, results, from?.samples, verbose)),
        ),
        formatSection('ADVISORIES', formatFindings({ ...view, findings: view.findings.filter(isAdvisory) }, verbose)),
        formatSection('CHECKS', verbose ? formatCheckList(view, results) : ''),
        formatSection('', from ? formatReportOrigin(from, view) : ''),
      ];
  return redactUrls(cleanLines(parts.join('')));
};

/** Nothing was measured, so the reason is the whole report. */
function formatKubernetesProblem({ kind, text }: SampleError): PrintableText {
  const isOutage = kind !== 'auth' && kind !== 'address' && kind !== 'tls';
  return redactUrls(cleanLines(wrapParagraph(`UNKNOWN: ${text}. ${isOutage ? nodeShellAdvice : ''}`.trimEnd())));
}

/** Unexposed metrics are the default on RKE2 and K3s, so a healthy report only mentions them. */
const dropSetupAdvice = (finding: Finding): Finding =>
  finding.check === 'metrics-unavailable' ? { ...finding, remedy: '' } : finding;

const formatDetailsHint = (): string => wrapParagraph('Run etcdoc check -v for details.');

/** The known bugs of the running releases, in one line. */
function formatAdvisories({ findings }: ClusterView): string {
  const texts = findings.filter(isAdvisory).map(({ text }) => text);
  return texts.length === 0 ? '' : wrapParagraph(`Advisories: ${texts.join('; ')}.`);
}

/** Informational advisories are the same in every report, so they come after the measurements. */
const isAdvisory = ({ check, severity }: Finding): boolean => check === 'version-advisory' && severity === 'info';

/** The verdict and the finding counts. `scope` qualifies a partial check. */
function formatVerdict(
  view: ClusterView,
  failOn: FailOn,
  scope = view.clusterId === undefined && view.members.length > 0 ? ' (metrics only)' : '',
): string {
  const { verdict } = assessCluster(view, failOn);
  const count = (severity: Finding['severity']) =>
    view.findings.filter((finding) => finding.severity === severity).length;
  if (verdict === 'unknown') {
    if (findDenialReason(view) !== undefined) return 'UNKNOWN: etcd denies access to its status';
    if (hasUnseenNode(view)) return 'UNKNOWN: not every member could be queried';
    const isAnyReachable = view.members.some(({ access }) => access !== 'down');
    const reason = isAnyReachable ? 'too few voters could be queried' : 'all members are unreachable';
    return `UNKNOWN: ${reason}, so quorum cannot be confirmed`;
  }
  const ruleSet = view.rules === undefined ? '' : ` by the ${view.rules} rules`;
  return `${getVerdictLabel(view)}${ruleSet}${scope}: ${count('critical')} critical, ${count('warning')} warning, ${count('info')} info`;
}

/** The report must not start with HEALTHY if the user has to act. */
function getVerdictLabel(view: ClusterView): string {
  const { label, level } = getBadge(view);
  const { verdict } = assessCluster(view);
  // The verdict of another rule set stands on its own.
  const isContradicted = verdict === 'healthy' && level !== 'ok' && view.rules === undefined;
  return isContradicted || label === 'NOTICE' ? label : verdict.toUpperCase();
}

/** The screen's headline and effect, with its badge if that differs from the verdict. */
function formatDiagnosis(view: ClusterView): string {
  const { badge, headline, effect, goOn } = getDiagnosis(view);
  const state = badge.label === getVerdictLabel(view) ? '' : `${badge.label}: `;
  return wrapParagraph(`${state}${headline} ${effect}`) + (goOn ? wrapParagraph(goOn.text, `${goOn.word}: `) : '');
}

function formatSection(title: string, text: string): string {
  return text === '' ? '' : `\n${title}${title === '' ? '' : '\n'}${text}`;
}

function formatCauseBlock(cause: Cause, index: number): string {
  const prefix = `  ${index + 1}. ${severityLabels[cause.severity].padEnd(4)} `;
  const indent = ' '.repeat(prefix.length);
  const formatLabeled = (label: string, text: Step = '') =>
    text === '' ? '' : wrapStep(text, `${indent}${label.padEnd(7)}`);
  return [
    wrapParagraph(`${formatCause(cause)} [${cause.cause}, ${cause.confidence} confidence]`, prefix),
    formatLabeled('why:', cause.evidence.slice(0, 6).join('; ')),
    formatLabeled('', cause.against),
    wrapSteps(cause.next, `${indent}do:    `),
    formatLabeled("don't:", cause.dont),
  ].join('');
}

/** Omits the endpoints that a finding already reports. */
function formatNotMeasured(view: ClusterView, reasons: readonly string[]): string {
  const isListed = view.members.length === 0 && view.findings.some(({ check }) => check === 'endpoint-down');
  const endpoints = isListed ? view.endpoints.slice(maxNamedEndpoints) : view.endpoints;
  return formatEndpointErrors({ ...view, endpoints }, '  ') + wrapParagraphs(reasons, '  ');
}

/** Findings that differ only in the member share their lines; findings of one check share their remedy. */
function formatFindings(view: ClusterView, verbose = false): string {
  const { findings, causes } = view;
  const byText = Map.groupBy(findings, ({ check, severity, text }) => `${check} ${severity} ${text}`);
  const groups = [...byText.values()].flatMap(([first, ...others]) => (first ? [{ first, others }] : []));
  return groups
    .map(({ first, others }, index) => {
      const next = groups[index + 1]?.first;
      const sharesRemedy = next?.check === first.check && next.remedy === first.remedy;
      const names = [first, ...others].map(({ subjectName }) => subjectName).join(', ');
      const seconds = getAlertDelay(first, view);
      const text = seconds ? `${first.text}; ${describeAlertDelay(seconds)}` : first.text;
      const isRemedyShown = sharesRemedy || isExplained(first, causes);
      return formatFindingBlock({ ...first, text }, names, isRemedyShown, sharesRemedy || !verbose);
    })
    .join('');
}

function formatFindingBlock(finding: Finding, names: string, omitRemedy: boolean, omitSource: boolean): string {
  const prefix = `  ${severityLabels[finding.severity].padEnd(4)} `;
  const indent = ' '.repeat(prefix.length);
  return [
    wrapParagraph(`${names}: ${finding.text} [${finding.check}]`, prefix),
    finding.unexplained ? wrapParagraph(finding.unexplained.evidence.join('; '), `${indent}why: `) : '',
    finding.unexplained && !omitRemedy ? wrapStep(finding.unexplained.step, `${indent}do: `) : '',
    finding.remedy === '' || omitRemedy ? '' : wrapStep(finding.remedy, `${indent}do: `),
    finding.source === '' || omitSource ? '' : wrapParagraph(finding.source, `${indent}source: `),
  ].join('');
}

/** Possible problems that need a longer window. */
const formatNotConfirmed = (view: ClusterView): string =>
  listUnconfirmed(view)
    .map(({ text, windowSeconds }) =>
      wrapParagraph(`Not confirmed: ${text}. Use --window ${windowSeconds} to check it.`),
    )
    .join('');

/** One line for all checks that could not run. */
function formatNotChecked(view: ClusterView, disabled: ReportOptions['disabled']): string {
  if (view.members.every(({ access }) => access === 'down')) return '';
  const results = listCheckResults(view, disabled);
  const unknown = results.flatMap(({ check, state }) => (state === 'unknown' ? check.title : []));
  const titles = [...new Set([...listPendingChecks(view), ...unknown])];
  const lines = [3, 2, 1].map((maxTitles) => `Not checked: ${joinFirstFew(titles, maxTitles)}.`);
  const line = lines.find(({ length }) => length <= getReportWidth()) ?? lines.at(-1) ?? '';
  return titles.length === 0 ? '' : wrapParagraph(line);
}

/** The report of `check --quick`. */
export const formatQuickReport: ViewFormatter = (view, { failOn, disabled, verbose }) => {
  const text = [
    wrapParagraph(formatVerdict(view, failOn, ' (quick check)')),
    formatDiagnosis(view),
    formatClusterSummary(view),
    view.members.length === 0 ? '' : formatMemberTable(view, statusColumns),
    formatEndpointErrors(view),
    formatFindingLines(view),
    wrapParagraph(quickCheckNote),
    verbose ? formatCheckList(view, listCheckResults(view, disabled)) : '',
  ];
  return redactUrls(cleanLines(text.join('')));
};

const quickCheckNote = 'Not checked: latencies and rates. Run etcdoc check without --quick for these and for advice.';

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

/** For example, "52/s writes, 95% of them configmaps in ci by label-sync". Returns '' for an idle cluster. */
function formatMainWriter(writes: WritesView | undefined): string {
  const [first] = writes?.writers ?? [];
  if (writes === undefined || first === undefined || writes.total.writesPerSecond < minWritesPerSecond) return '';
  const author = first.writer === undefined ? '' : ` by ${first.writer}`;
  const { writesPerSecond } = writes.total;
  return `${formatPerSecond(writesPerSecond)} writes, ${formatRatio(first.share)} of them ${describeWriteTarget(first)}${author}`;
}

/** An idle Kubernetes cluster writes less than this. */
const minWritesPerSecond = 10;

/** The report and the shell prompt must fit a 24-line terminal. */
const maxLines = 23;
const maxMembers = 9;

/** Parts with a higher rank are dropped first if space runs out. A blank line separates groups. */
type ReportPart = { readonly group: number; readonly rank: number; readonly text: string };

/** The short report that `check` prints on a terminal, with the same diagnosis as the screen. */
export const formatBriefReport: ViewFormatter = (fullView, { disabled }) => {
  const view = shortenViewNames(fullView);
  if (view.kubernetes?.problem !== undefined) return formatKubernetesProblem(view.kubernetes.problem);
  const parts = buildParts(view, getDiagnosis(view), disabled).filter(({ text }) => text !== '');
  let included: readonly ReportPart[] = [];
  for (const part of parts.toSorted((a, b) => a.rank - b.rank)) {
    const extended = parts.filter((other) => other === part || included.includes(other));
    if (countLines(extended) <= maxLines) included = extended;
  }
  const texts = included.map(({ group, text }, i) => (i > 0 && included[i - 1]?.group !== group ? `\n${text}` : text));
  return redactUrls(cleanLines(texts.join('')));
};

const countLines = (parts: readonly ReportPart[]): number =>
  sumBy(parts, ({ text }) => text.split('\n').length - 1) + new Set(parts.map(({ group }) => group)).size - 1;

function buildParts(view: ClusterView, diagnosis: Diagnosis, disabled: ReportOptions['disabled']): ReportPart[] {
  const { badge, headline, effect, why, do: advice, exports, dont, others, notes, goOn } = diagnosis;
  const { steps } = insertExportsStep(advice, exports);
  const writes = formatMainWriter(view.writes);
  const formatLabeled = (label: string, text: Step) => wrapStep(text, label.padEnd(6));
  return [
    { group: 1, rank: 0, text: wrapParagraph(headline, `${badge.label}  `) },
    { group: 1, rank: 0.5, text: goOn ? wrapParagraph(goOn.text, `${goOn.word.padEnd(badge.label.length)}  `) : '' },
    { group: 1, rank: 1, text: effect === '' ? '' : wrapParagraph(effect) },

    { group: 1, rank: 1.2, text: formatNotConfirmed(view) },
    ...notes.map((note, i) => ({ group: 1, rank: 8 + i, text: wrapParagraph(note) })),
    ...why.map((text, i) => ({ group: 2, rank: i === 0 ? 2 : 7, text: formatLabeled(i === 0 ? 'why' : '', text) })),
    ...steps.map((step, i) => ({
      group: 2,
      rank: i === 0 ? 3 : 6 + i / 100,
      text: formatLabeled(i === 0 ? 'do' : '', toShortStep(step)),
    })),
    { group: 2, rank: 4, text: dont === undefined ? '' : formatLabeled("don't", dont) },
    { group: 3, rank: 5, text: formatMembers(view) },
    { group: 4, rank: 7.5, text: writes === '' ? '' : formatLabeled('load', writes) },
    ...others.map((other, i) => ({
      group: 4,
      rank: 5.1 + i / 100,
      text: formatLabeled(i === 0 ? 'also' : '', other.headline),
    })),
    { group: 4, rank: 5.05, text: formatNotChecked(view, disabled) },
    { group: 4, rank: 9, text: formatAdvisories(view) },
    { group: 4, rank: 1.5, text: formatDetailsHint() },
  ];
}

/** In a large cluster, lists only the unhealthy members, if there are any. */
function formatMembers(view: ClusterView): string {
  const { members } = view;
  if (members.length === 0) return '';
  const unhealthy = members.filter(({ level }) => level !== 'ok');
  const shown =
    members.length <= maxMembers ? members : (unhealthy.length > 0 ? unhealthy : members).slice(0, maxMembers);
  const omitted = members.length - shown.length;
  return `${formatMemberTable({ ...view, members: shown })}${omitted === 0 ? '' : `and ${omitted} more\n`}`;
}
