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
import { checkList, checkResults } from './check-results.ts';
import { controlPlaneText } from './control-plane-report.ts';
import type { Format } from './format.ts';
import { addressLines, memberTable, statusColumns } from './member-table.ts';
import { notMeasured } from './not-measured.ts';
import { paragraph, stepParagraph } from './paragraph.ts';
import { originText } from './report-origin.ts';
import { clusterLines, endpointLines, findingLines } from './table.ts';
import { writersText } from './writers-text.ts';

/** The report of `check`: verdict, causes with what to do, cluster, members, findings, and what could not be measured. */
export const checkText: Format = (view, { failOn, from, off, verbose }) => {
  const results = checkResults(view, off);
  const unseen = notMeasured(view, results, from?.samples, verbose);
  const advice = view.findings.filter(isAdvice);
  const parts = [
    paragraph(headline(view, failOn)),
    sentences(view),
    unjudgedText(view),
    section('CAUSES', view.causes.map(causeLines).join('')),
    view.causes.length === 0 ? '' : '\n',
    clusterLines(view),
    section('FINDINGS', findingsText({ ...view, findings: view.findings.filter((one) => !isAdvice(one)) })),
    section('MEMBERS', view.members.length === 0 ? '' : memberTable(view)),
    section('ADDRESSES', addressLines(view)),
    section('CONTROL PLANE', verbose ? controlPlaneText(view) : ''),
    section('WHO WRITES', writersText(view.writes)),
    section(
      'NOT MEASURED',
      endpointLines(withoutFoundEndpoints(view), '  ') + unseen.map((text) => paragraph(text, '  ')).join(''),
    ),
    section('THIS RELEASE OF ETCD', findingsText({ ...view, findings: advice })),
    section('CHECKS', verbose ? checkList(view, results) : ''),
    section('', from ? originText(from, view) : ''),
  ];
  return withoutSecrets(cleanLines(parts.join('')));
};

/** What is known of a release and raises no alarm is the same in each report: it stands behind what was measured. */
const isAdvice = ({ check, severity }: Finding): boolean => check === 'version-advisory' && severity === 'info';

/** The verdict and what it counts; `seen` says how much was looked at, when that is not everything. */
function headline(
  view: ClusterView,
  failOn: FailOn,
  seen = view.clusterId === undefined ? ', as far as metrics alone tell' : '',
): string {
  const { verdict } = judge(view, failOn);
  const count = (severity: Finding['severity']) =>
    view.findings.filter((finding) => finding.severity === severity).length;
  if (verdict === 'unknown') {
    if (whyRefused(view) !== undefined) return 'UNKNOWN: etcd does not tell us enough to judge it';
    const anybody = view.members.some(({ access }) => access !== 'down');
    const who = anybody ? 'too few voters could be asked' : 'no member answered';
    return `UNKNOWN: ${who}, so quorum cannot be confirmed`;
  }
  const by = view.rules === undefined ? '' : ` by the rules of ${view.rules}`;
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
    text === '' ? '' : stepParagraph(text, `${indent}${word.padEnd(9)}`);
  return [
    paragraph(`${causeText(cause)} [${cause.cause}, confidence ${cause.confidence}]`, lead),
    labelled('because:', cause.evidence.slice(0, 6).join('; ')),
    labelled('against:', cause.against),
    ...cause.next.map((text, at) => labelled(at === 0 ? 'next:' : 'then:', text)),
    labelled("don't:", cause.dont),
  ].join('');
}

/** The view without the endpoints that have a finding. */
function withoutFoundEndpoints(view: ClusterView): ClusterView {
  const isListed = view.members.length === 0 && view.findings.some(({ check }) => check === 'endpoint-down');
  return isListed ? { ...view, endpoints: view.endpoints.slice(namedEndpoints) } : view;
}

/** Findings that differ only in the member share their lines; findings of one check share their remedy. */
function findingsText(view: ClusterView): string {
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
      return findingText({ ...first, text }, names, more || isExplained(first, causes), more);
    })
    .join('');
}

/** One finding; the remedy and the source are left out where another line of the report has them. */
function findingText(finding: Finding, names: string, hasRemedy: boolean, hasSource: boolean): string {
  const lead = `  ${severityWords[finding.severity].padEnd(4)} `;
  const indent = ' '.repeat(lead.length);
  return [
    paragraph(`${names}: ${finding.text} [${finding.check}]`, lead),
    finding.remedy === '' || hasRemedy ? '' : stepParagraph(finding.remedy, `${indent}do: `),
    finding.source === '' || hasSource ? '' : paragraph(finding.source, `${indent}by: `),
  ].join('');
}

/** For the first lines of a report: what looks bad and takes another window to judge, and what the look was too short for. */
export function unjudgedText(view: ClusterView): string {
  const suspicions = unjudgedOf(view).map(
    ({ text, windowSeconds }) => `Not judged: ${text}; check --window ${windowSeconds} tells.`,
  );
  const young = tooYoungFor(view);
  const rest = young.length === 0 ? [] : [`Not judged in this short time: ${firstFew(young, mostNamed)}.`];
  return [...suspicions, ...rest].map((line) => paragraph(line)).join('');
}

const mostNamed = 5;

/** The report of `check --quick`: the verdict, the cluster, a line per member, what is wrong, and what was not looked at. */
export const quickText: Format = (view, { failOn, off, verbose }) => {
  const text = [
    paragraph(headline(view, failOn, ', as far as one look tells')),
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

const notInOneLook =
  'Not measured: latencies, rates and whatever needs two samples; etcdoc check measures them, and says what to do.';
