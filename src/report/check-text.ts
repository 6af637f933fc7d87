import { waitOf } from '../model/alerts/alert-delay.ts';
import { firstFew } from '../model/basics/first-few.ts';
import { severityWords } from '../model/basics/severity-words.ts';
import type { Step } from '../model/basics/step.ts';
import { namedEndpoints } from '../model/checks/unlisted-endpoints.ts';
import { whyRefused } from '../model/sample/refusal.ts';
import { badgeOf } from '../model/summary/badge.ts';
import { diagnosisOf } from '../model/summary/diagnosis.ts';
import { waitText } from '../model/summary/problems.ts';
import { tooYoungFor, unjudgedOf } from '../model/summary/unjudged.ts';
import { type FailOn, judge } from '../model/summary/verdict.ts';
import { type Cause, causeText, isExplained } from '../model/view/cause.ts';
import type { Finding } from '../model/view/finding.ts';
import type { ClusterView } from '../model/view/view.ts';
import { cleanLines, withoutSecrets } from '../text/clean.ts';
import { reportWidth } from '../text/report-width.ts';
import { checkList, checkResults } from './check-results.ts';
import { controlPlaneText } from './control-plane-report.ts';
import type { Format, ReportOptions } from './format.ts';
import { addressLines, memberTable, statusColumns } from './member-table.ts';
import { notMeasured } from './not-measured.ts';
import { paragraph, stepParagraph } from './paragraph.ts';
import { originText } from './report-origin.ts';
import { clusterLines, endpointLines, findingLines } from './table.ts';
import { writersText } from './writers-text.ts';

/** The report of `check`: verdict, causes with what to do, cluster, members, findings, and what could not be measured. */
export const checkText: Format = (view, { failOn, from, off, verbose }) => {
  const isCalm = !verbose && badgeOf(view).word === 'HEALTHY' && view.rules === undefined;
  const results = checkResults(view, off);
  const findings = findingsText({ ...view, findings: view.findings.filter((one) => !isAdvice(one)) }, verbose);
  const table = view.members.length === 0 ? '' : memberTable(view);
  const causes = section('CAUSES', view.causes.map(causeLines).join(''));
  const summary = [paragraph(headline(view, failOn)), sentences(view), notConfirmedText(view)];
  const footer = [notCheckedText(view, off), advisoriesText(view)].join('');
  const parts = isCalm
    ? [
        ...summary,
        section('', table),
        causes,
        section('', findings),
        section('', endpointLines(view, '') + footer + detailsHint()),
      ]
    : [
        ...summary,
        notCheckedText(view, off),
        clusterLines(view),
        section('MEMBERS', table),
        causes,
        section('FINDINGS', findings),
        section('ADDRESSES', addressLines(view)),
        section('CONTROL PLANE', verbose ? controlPlaneText(view) : ''),
        section('WRITERS', writersText(view.writes)),
        section(
          'NOT MEASURED',
          endpointLines(withoutFoundEndpoints(view), '  ') +
            notMeasured(view, results, from?.samples, verbose)
              .map((text) => paragraph(text, '  '))
              .join(''),
        ),
        section('ADVISORIES', findingsText({ ...view, findings: view.findings.filter(isAdvice) }, verbose)),
        section('CHECKS', verbose ? checkList(view, results) : ''),
        section('', from ? originText(from, view) : ''),
      ];
  return withoutSecrets(cleanLines(parts.join('')));
};

export const detailsHint = (): string => paragraph('Run etcdoc check -v for details.');

/** The known bugs of the running releases, in one line. */
export function advisoriesText({ findings }: ClusterView): string {
  const texts = findings.filter(isAdvice).map(({ text }) => text);
  return texts.length === 0 ? '' : paragraph(`Advisories: ${texts.join('; ')}.`);
}

/** What is known of a release and raises no alarm is the same in each report: it stands behind what was measured. */
const isAdvice = ({ check, severity }: Finding): boolean => check === 'version-advisory' && severity === 'info';

/** The verdict and what it counts; `seen` says how much was looked at, when that is not everything. */
function headline(
  view: ClusterView,
  failOn: FailOn,
  seen = view.clusterId === undefined ? ' (metrics only)' : '',
): string {
  const { verdict } = judge(view, failOn);
  const count = (severity: Finding['severity']) =>
    view.findings.filter((finding) => finding.severity === severity).length;
  if (verdict === 'unknown') {
    if (whyRefused(view) !== undefined) return 'UNKNOWN: etcd denies access to its status';
    const anybody = view.members.some(({ access }) => access !== 'down');
    const who = anybody ? 'too few voters could be queried' : 'all members are unreachable';
    return `UNKNOWN: ${who}, so quorum cannot be confirmed`;
  }
  const by = view.rules === undefined ? '' : ` by the ${view.rules} rules`;
  return `${verdictWord(view)}${by}${seen}: ${count('critical')} critical, ${count('warning')} warning, ${count('info')} info`;
}

/** Where somebody has something to do, the first word is not HEALTHY. */
const verdictWord = (view: ClusterView): string =>
  badgeOf(view).word === 'NOTICE' ? 'NOTICE' : judge(view).verdict.toUpperCase();

/** What is wrong and what still works, in the words of the screen; with its word for the state, where that says more than the verdict. */
function sentences(view: ClusterView): string {
  const { badge, headline, effect, goOn } = diagnosisOf(view);
  const state = badge.word === verdictWord(view) ? '' : `${badge.word}: `;
  return paragraph(`${state}${headline} ${effect}`) + (goOn ? paragraph(goOn.text, `${goOn.word}: `) : '');
}

function section(title: string, text: string): string {
  return text === '' ? '' : `\n${title}${title === '' ? '' : '\n'}${text}`;
}

function causeLines(cause: Cause, index: number): string {
  const lead = `  ${index + 1}. ${severityWords[cause.severity].padEnd(4)} `;
  const indent = ' '.repeat(lead.length);
  const labelled = (word: string, text: Step = '') =>
    text === '' ? '' : stepParagraph(text, `${indent}${word.padEnd(7)}`);
  return [
    paragraph(`${causeText(cause)} [${cause.cause}, ${cause.confidence} confidence]`, lead),
    labelled('why:', cause.evidence.slice(0, 6).join('; ')),
    labelled('', cause.against),
    ...cause.next.map((text, at) => labelled(at === 0 ? 'do:' : '-', text)),
    labelled("don't:", cause.dont),
  ].join('');
}

/** The view without the endpoints that have a finding. */
function withoutFoundEndpoints(view: ClusterView): ClusterView {
  const isListed = view.members.length === 0 && view.findings.some(({ check }) => check === 'endpoint-down');
  return isListed ? { ...view, endpoints: view.endpoints.slice(namedEndpoints) } : view;
}

/** Findings that differ only in the member share their lines; findings of one check share their remedy. */
function findingsText(view: ClusterView, verbose = false): string {
  const { findings, causes } = view;
  const same = Map.groupBy(findings, ({ check, severity, text }) => `${check} ${severity} ${text}`);
  const groups = [...same.values()].flatMap(([first, ...others]) => (first ? [{ first, others }] : []));
  return groups
    .map(({ first, others }, index) => {
      const next = groups[index + 1]?.first;
      const more = next?.check === first.check && next.remedy === first.remedy;
      const names = [first, ...others].map(({ subjectName }) => subjectName).join(', ');
      const seconds = waitOf(first, view);
      const text = seconds ? `${first.text}; ${waitText(seconds)}` : first.text;
      return findingText({ ...first, text }, names, more || isExplained(first, causes), more || !verbose);
    })
    .join('');
}

/** One finding; the remedy and the source are left out where another line of the report has them. */
function findingText(finding: Finding, names: string, hasRemedy: boolean, hasSource: boolean): string {
  const lead = `  ${severityWords[finding.severity].padEnd(4)} `;
  const indent = ' '.repeat(lead.length);
  return [
    paragraph(`${names}: ${finding.text} [${finding.check}]`, lead),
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
  const lines = [3, 2, 1].map((most) => `Not checked: ${firstFew(titles, most)}.`);
  const line = lines.find(({ length }) => length <= reportWidth()) ?? lines.at(-1) ?? '';
  return titles.length === 0 ? '' : paragraph(line);
}

/** The report of `check --quick`: the verdict, the cluster, a line per member, what is wrong, and what was not looked at. */
export const quickText: Format = (view, { failOn, off, verbose }) => {
  const text = [
    paragraph(headline(view, failOn, ' (quick check)')),
    sentences(view),
    clusterLines(view),
    view.members.length === 0 ? '' : memberTable(view, statusColumns),
    endpointLines(view),
    findingLines(view),
    paragraph(notInOneLook),
    verbose ? checkList(view, checkResults(view, off)) : '',
  ];
  return withoutSecrets(cleanLines(text.join('')));
};

const notInOneLook = 'Not checked: latencies and rates. Run etcdoc check without --quick for these and for advice.';
