import { waitOf } from '../model/alerts/alert-delay.ts';
import { firstFew } from '../model/basics/did-you-mean.ts';
import { formatBytes, formatPerSecond, formatRatio } from '../model/basics/format.ts';
import { severityWords } from '../model/basics/severity.ts';
import { type Step, shortStep } from '../model/basics/step.ts';
import { namedEndpoints } from '../model/checks/endpoints.ts';
import { withExports } from '../model/commands/exports-command.ts';
import { whyRefused } from '../model/sample/refusal.ts';
import { badgeOf } from '../model/summary/badge.ts';
import { type Diagnosis, diagnosisOf } from '../model/summary/diagnosis.ts';
import { waitText } from '../model/summary/problems.ts';
import { tooYoungFor, unjudgedOf } from '../model/summary/unjudged.ts';
import { type FailOn, judge } from '../model/summary/verdict.ts';
import { type Cause, causeText, isExplained } from '../model/view/cause.ts';
import type { Finding } from '../model/view/finding.ts';
import type { ClusterView } from '../model/view/view.ts';
import { type WritesView, whatIsWritten } from '../model/view/writes-view.ts';
import { clean, cleanLines, withoutSecrets } from '../text/clean.ts';
import { reportWidth } from '../text/report-width.ts';
import { checkList, checkResults, notMeasured } from './check-results.ts';
import { controlPlaneText } from './control-plane-report.ts';
import { type Format, originText, type ReportOptions } from './format.ts';
import { paragraph, stepParagraph } from './paragraph.ts';
import { addressLines, clusterLines, endpointLines, findingLines, memberTable, statusColumns } from './table.ts';

/** The full text report of `check`. */
export const checkText: Format = (view, { failOn, from, off, verbose }) => {
  const isCompact = !verbose && badgeOf(view).word === 'HEALTHY' && view.rules === undefined;
  const results = checkResults(view, off);
  const findings = formatFindings(
    { ...view, findings: view.findings.filter((finding) => !isAdvisory(finding)) },
    verbose,
  );
  const table = view.members.length === 0 ? '' : memberTable(view);
  const causes = formatSection('CAUSES', view.causes.map(formatCauseBlock).join(''));
  const summary = [paragraph(formatVerdict(view, failOn)), formatDiagnosis(view), notConfirmedText(view)];
  const footer = [notCheckedText(view, off), advisoriesText(view)].join('');
  const parts = isCompact
    ? [
        ...summary,
        formatSection('', table),
        causes,
        formatSection('', findings),
        formatSection('', endpointLines(view, '') + footer + detailsHint()),
      ]
    : [
        ...summary,
        notCheckedText(view, off),
        clusterLines(view),
        formatSection('MEMBERS', table),
        causes,
        formatSection('FINDINGS', findings),
        formatSection('ADDRESSES', addressLines(view)),
        formatSection('CONTROL PLANE', verbose ? controlPlaneText(view) : ''),
        formatSection('WRITERS', writersText(view.writes)),
        formatSection(
          'NOT MEASURED',
          endpointLines(omitReportedEndpoints(view), '  ') +
            notMeasured(view, results, from?.samples, verbose)
              .map((text) => paragraph(text, '  '))
              .join(''),
        ),
        formatSection('ADVISORIES', formatFindings({ ...view, findings: view.findings.filter(isAdvisory) }, verbose)),
        formatSection('CHECKS', verbose ? checkList(view, results) : ''),
        formatSection('', from ? originText(from, view) : ''),
      ];
  return withoutSecrets(cleanLines(parts.join('')));
};

export const detailsHint = (): string => paragraph('Run etcdoc check -v for details.');

/** The known bugs of the running releases, in one line. */
export function advisoriesText({ findings }: ClusterView): string {
  const texts = findings.filter(isAdvisory).map(({ text }) => text);
  return texts.length === 0 ? '' : paragraph(`Advisories: ${texts.join('; ')}.`);
}

/** Informational advisories are the same in every report, so they come after the measurements. */
const isAdvisory = ({ check, severity }: Finding): boolean => check === 'version-advisory' && severity === 'info';

/** The verdict and the finding counts. `scope` qualifies a partial check. */
function formatVerdict(
  view: ClusterView,
  failOn: FailOn,
  scope = view.clusterId === undefined ? ' (metrics only)' : '',
): string {
  const { verdict } = judge(view, failOn);
  const count = (severity: Finding['severity']) =>
    view.findings.filter((finding) => finding.severity === severity).length;
  if (verdict === 'unknown') {
    if (whyRefused(view) !== undefined) return 'UNKNOWN: etcd denies access to its status';
    const isAnyReachable = view.members.some(({ access }) => access !== 'down');
    const reason = isAnyReachable ? 'too few voters could be queried' : 'all members are unreachable';
    return `UNKNOWN: ${reason}, so quorum cannot be confirmed`;
  }
  const ruleSet = view.rules === undefined ? '' : ` by the ${view.rules} rules`;
  return `${getVerdictLabel(view)}${ruleSet}${scope}: ${count('critical')} critical, ${count('warning')} warning, ${count('info')} info`;
}

/** The report must not start with HEALTHY if the user has to act. */
const getVerdictLabel = (view: ClusterView): string =>
  badgeOf(view).word === 'NOTICE' ? 'NOTICE' : judge(view).verdict.toUpperCase();

/** The screen's headline and effect, with its badge if that differs from the verdict. */
function formatDiagnosis(view: ClusterView): string {
  const { badge, headline, effect, goOn } = diagnosisOf(view);
  const state = badge.word === getVerdictLabel(view) ? '' : `${badge.word}: `;
  return paragraph(`${state}${headline} ${effect}`) + (goOn ? paragraph(goOn.text, `${goOn.word}: `) : '');
}

function formatSection(title: string, text: string): string {
  return text === '' ? '' : `\n${title}${title === '' ? '' : '\n'}${text}`;
}

function formatCauseBlock(cause: Cause, index: number): string {
  const prefix = `  ${index + 1}. ${severityWords[cause.severity].padEnd(4)} `;
  const indent = ' '.repeat(prefix.length);
  const formatLabeled = (label: string, text: Step = '') =>
    text === '' ? '' : stepParagraph(text, `${indent}${label.padEnd(7)}`);
  return [
    paragraph(`${causeText(cause)} [${cause.cause}, ${cause.confidence} confidence]`, prefix),
    formatLabeled('why:', cause.evidence.slice(0, 6).join('; ')),
    formatLabeled('', cause.against),
    ...cause.next.map((text, i) => formatLabeled(i === 0 ? 'do:' : '-', text)),
    formatLabeled("don't:", cause.dont),
  ].join('');
}

/** Omits the endpoints that a finding already reports. */
function omitReportedEndpoints(view: ClusterView): ClusterView {
  const isListed = view.members.length === 0 && view.findings.some(({ check }) => check === 'endpoint-down');
  return isListed ? { ...view, endpoints: view.endpoints.slice(namedEndpoints) } : view;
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
      const seconds = waitOf(first, view);
      const text = seconds ? `${first.text}; ${waitText(seconds)}` : first.text;
      return formatFindingBlock(
        { ...first, text },
        names,
        sharesRemedy || isExplained(first, causes),
        sharesRemedy || !verbose,
      );
    })
    .join('');
}

/** `hasRemedy` and `hasSource` mean that another line of the report already shows them. */
function formatFindingBlock(finding: Finding, names: string, hasRemedy: boolean, hasSource: boolean): string {
  const prefix = `  ${severityWords[finding.severity].padEnd(4)} `;
  const indent = ' '.repeat(prefix.length);
  return [
    paragraph(`${names}: ${finding.text} [${finding.check}]`, prefix),
    finding.unexplained ? paragraph(finding.unexplained.evidence.join('; '), `${indent}why: `) : '',
    finding.unexplained && !hasRemedy ? stepParagraph(finding.unexplained.step, `${indent}do: `) : '',
    finding.remedy === '' || hasRemedy ? '' : stepParagraph(finding.remedy, `${indent}do: `),
    finding.source === '' || hasSource ? '' : paragraph(finding.source, `${indent}source: `),
  ].join('');
}

/** Possible problems that need a longer window. */
export const notConfirmedText = (view: ClusterView): string =>
  unjudgedOf(view)
    .map(({ text, windowSeconds }) => paragraph(`Not confirmed: ${text}. Use --window ${windowSeconds} to check it.`))
    .join('');

/** One line for all checks that could not run. */
export function notCheckedText(view: ClusterView, off: ReportOptions['off']): string {
  if (view.members.every(({ access }) => access === 'down')) return '';
  const unknown = checkResults(view, off).flatMap(({ check, state }) => (state === 'unknown' ? check.title : []));
  const titles = [...new Set([...tooYoungFor(view), ...unknown])];
  const lines = [3, 2, 1].map((maxTitles) => `Not checked: ${firstFew(titles, maxTitles)}.`);
  const line = lines.find(({ length }) => length <= reportWidth()) ?? lines.at(-1) ?? '';
  return titles.length === 0 ? '' : paragraph(line);
}

/** The report of `check --quick`. */
export const quickText: Format = (view, { failOn, off, verbose }) => {
  const text = [
    paragraph(formatVerdict(view, failOn, ' (quick check)')),
    formatDiagnosis(view),
    clusterLines(view),
    view.members.length === 0 ? '' : memberTable(view, statusColumns),
    endpointLines(view),
    findingLines(view),
    paragraph(quickCheckNote),
    verbose ? checkList(view, checkResults(view, off)) : '',
  ];
  return withoutSecrets(cleanLines(text.join('')));
};

const quickCheckNote = 'Not checked: latencies and rates. Run etcdoc check without --quick for these and for advice.';

const maxWriters = 5;

/** One line per top writer, such as "  50/s   95%   15M/min  label-sync: configmaps in ci". */
export function writersText(writes: WritesView | undefined): string {
  if (writes === undefined) return '';
  const lines = writes.writers.slice(0, maxWriters).map((writer) => {
    const { writesPerSecond, bytesPerSecond, share } = writer;
    const stats = [
      formatPerSecond(writesPerSecond).padStart(7),
      formatRatio(share).padStart(6),
      `${formatBytes(bytesPerSecond * 60).padStart(6)}/min`,
    ];
    const author = clean(writer.writer ?? '-');
    return `  ${stats.join(' ')}  ${author}: ${clean(whatIsWritten(writer))}\n`;
  });
  return lines.join('') + (writes.problem === undefined ? '' : paragraph(writes.problem, '  '));
}

/** For example, "52/s writes, 95% of them configmaps in ci by label-sync". Returns '' for an idle cluster. */
export function mainWriterText(writes: WritesView | undefined): string {
  const [first] = writes?.writers ?? [];
  if (writes === undefined || first === undefined || writes.total.writesPerSecond < minWritesPerSecond) return '';
  const author = first.writer === undefined ? '' : ` by ${first.writer}`;
  const { writesPerSecond } = writes.total;
  return `${formatPerSecond(writesPerSecond)} writes, ${formatRatio(first.share)} of them ${whatIsWritten(first)}${author}`;
}

/** An idle Kubernetes cluster writes less than this. */
const minWritesPerSecond = 10;

/** The report and the shell prompt must fit a 24-line terminal. */
const maxLines = 23;
const maxMembers = 9;

/** Parts with a higher rank are dropped first if space runs out. A blank line separates groups. */
type ReportPart = { readonly group: number; readonly rank: number; readonly text: string };

/** The short report that `check` prints on a terminal, with the same diagnosis as the screen. */
export const briefText: Format = (view, { off }) => {
  const parts = buildParts(view, diagnosisOf(view), off).filter(({ text }) => text !== '');
  let included: readonly ReportPart[] = [];
  for (const part of parts.toSorted((a, b) => a.rank - b.rank)) {
    const extended = parts.filter((other) => other === part || included.includes(other));
    if (countLines(extended) <= maxLines) included = extended;
  }
  const texts = included.map(({ group, text }, i) => (i > 0 && included[i - 1]?.group !== group ? `\n${text}` : text));
  return withoutSecrets(cleanLines(texts.join('')));
};

const countLines = (parts: readonly ReportPart[]): number =>
  parts.reduce((sum, { text }) => sum + text.split('\n').length - 1, 0) +
  new Set(parts.map(({ group }) => group)).size -
  1;

function buildParts(view: ClusterView, diagnosis: Diagnosis, off: ReportOptions['off']): readonly ReportPart[] {
  const { badge, headline, effect, why, do: advice, exports, dont, others, notes, goOn } = diagnosis;
  const { steps } = withExports(advice, exports);
  const writes = mainWriterText(view.writes);
  const formatLabeled = (label: string, text: Step) => stepParagraph(text, label.padEnd(6));
  return [
    { group: 1, rank: 0, text: paragraph(headline, `${badge.word}  `) },
    { group: 1, rank: 0.5, text: goOn ? paragraph(goOn.text, `${goOn.word.padEnd(badge.word.length)}  `) : '' },
    { group: 1, rank: 1, text: effect === '' ? '' : paragraph(effect) },

    { group: 1, rank: 1.2, text: notConfirmedText(view) },
    ...notes.map((note, i) => ({ group: 1, rank: 8 + i, text: paragraph(note) })),
    ...why.map((text, i) => ({ group: 2, rank: i === 0 ? 2 : 7, text: formatLabeled(i === 0 ? 'why' : '', text) })),
    ...steps.map((step, i) => ({
      group: 2,
      rank: i === 0 ? 3 : 6 + i / 100,
      text: formatLabeled(i === 0 ? 'do' : '', shortStep(step)),
    })),
    { group: 2, rank: 4, text: dont === undefined ? '' : formatLabeled("don't", dont) },
    { group: 3, rank: 5, text: formatMembers(view) },
    { group: 4, rank: 7.5, text: writes === '' ? '' : formatLabeled('load', writes) },
    ...others.map((other, i) => ({
      group: 4,
      rank: 5.1 + i / 100,
      text: formatLabeled(i === 0 ? 'also' : '', other.headline),
    })),
    { group: 4, rank: 5.05, text: notCheckedText(view, off) },
    { group: 4, rank: 9, text: advisoriesText(view) },
    { group: 4, rank: 1.5, text: detailsHint() },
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
  return `${memberTable({ ...view, members: shown })}${omitted === 0 ? '' : `and ${omitted} more\n`}`;
}
