import { findMaxReading } from '../../model/causes/evidence.ts';
import { largeReadBytesPerSecond } from '../../model/causes/load/overload.ts';
import { sortBySeverity } from '../../model/core/severity.ts';
import { isPresent } from '../../model/core/step.ts';
import { formatSignal } from '../../model/maintenance/signal.ts';
import { type Diagnosis, getDiagnosis } from '../../model/summary/diagnosis.ts';
import { describeLog } from '../../model/summary/log-notice.ts';
import { adviseOnMissingMetrics } from '../../model/summary/metrics-hint.ts';
import { describeLastIncident, listRecentEntries } from '../../model/summary/recent-past.ts';
import { isModestDisk } from '../../model/summary/standing.ts';
import { getBadge } from '../../model/summary/states.ts';
import { listPendingChecks, listUnconfirmed } from '../../model/summary/unconfirmed.ts';
import { assessCluster, lacksSecondPage } from '../../model/summary/verdict.ts';
import type { Finding } from '../../model/view/finding.ts';
import type { ClusterView, MemberView } from '../../model/view/view.ts';
import { describeWriteTarget } from '../../model/view/writes-view.ts';
import { getReportWidth } from '../../text/report-width.ts';
import { measureWidth } from '../../text/width.ts';
import { formatBytes, formatPerSecond, formatRatio, joinLabels, plural } from '../../util/format.ts';
import { joinFirstFew } from '../../util/strings.ts';
import { formatClock, formatRfc3339 } from '../../util/time.ts';
import { listCheckResults } from '../check-results.ts';
import type { ReportOptions } from '../report-options.ts';
import { formatMemberTable, statusColumns } from '../table.ts';
import { wrapLabeled, wrapParagraph, wrapParagraphs } from '../text-layout.ts';
import { type NumberedAdvice, numberAdvice, wrapAdvice, wrapManualAdvice } from './numbered-advice.ts';

/** The start of every text report of `check`, and a record of what it says, so that the details can leave that out. */
export type Brief = {
  readonly text: string;
  readonly diagnosis: Diagnosis;
  readonly sentences: readonly string[];
  readonly members: readonly MemberView[];
};

/** Items of one kind. If space runs out, a block keeps its first items. */
type Block = {
  /** A blank line separates groups. */
  readonly group: number;
  /** One for each item. Items with a higher rank are dropped first. */
  readonly ranks: readonly number[];
  readonly format: (count: number) => string;
  readonly sentences?: readonly string[];
};

/** With the hint about `-v` and the shell prompt, this fills a 24-line terminal. */
export const briefLines = 22;
const maxMembers = 9;

/** Has the same diagnosis as the screen. Without `maxLines`, it is the start of the full report, and has all steps. */
export function buildBrief(view: ClusterView, options: ReportOptions, maxLines = Infinity): Brief {
  const isFull = maxLines === Infinity;
  const diagnosis = getDiagnosis(view);
  const { badge, present, effect, why, dont, others, notes, goOn } = diagnosis;
  const members = pickMembers(view);
  const table = createTextBlock(3, 5, formatMembers(view, members, options));
  const advisories = view.findings.filter(isInfoAdvisory).map(({ text }) => text);
  const gaps = (view.unmeasured ?? []).flatMap(({ text, isNotable }) => (isNotable ? text : []));
  const also = others.map((other) => other.headline);
  const verdict = pickFirstWord(view);
  const state = badge.label === verdict ? '' : `${badge.label}. `;
  const label = `${verdict}${qualifyVerdict(view, options)}: `;
  // The last incident stays in the headline only if that fits one line.
  const hasRecap = present !== undefined && measureWidth(label + state + diagnosis.headline) <= getReportWidth();
  const headline = hasRecap ? diagnosis.headline : (present ?? diagnosis.headline);
  const incident = hasRecap ? undefined : describeLastIncident(view);
  const blocks: readonly Block[] = [
    {
      ...createListBlock(
        1,
        [0],
        options.omitHeadline ? [] : [state + (describeMissingRates(view, options) ?? headline)],
        label,
      ),
      sentences: [headline],
    },
    createListBlock(1, [0.5], [goOn?.text], goOn && `${goOn.answer === 'after' ? 'Next' : formatSignal(goOn)}: `),
    createListBlock(1, [1], [effect]),
    createListBlock(1, [1.1], [incident && `${incident.text}.`], 'Last incident: '),
    createTextBlock(1, 1.2, formatNotConfirmed(view)),
    createListBlock(1, [8], notes),
    createListBlock(2, [2, 7], why, 'why   '),
    createStepsBlock(numberAdvice(diagnosis), isFull),
    createListBlock(2, [4], [dont], "don't "),
    table,
    createListBlock(4, [4.5], [describeLog(view)?.text], 'log   '),
    createListBlock(4, [7.5], [describeLargeReads(view, diagnosis), describeMainWriter(view)], 'load  '),
    createListBlock(4, [5.1], also, 'also  '),
    createListBlock(4, [5.2, 7.2], [...listPastEvents(view), isFull ? view.past?.sources : undefined], 'past  '),
    createListBlock(4, [6.5], [adviseOnMissingMetrics(view)?.text]),
    createListBlock(4, [5.01], listInactiveNotes(view, isFull), 'note  '),
    createListBlock(4, [5.02], gaps, 'note  '),
    createTextBlock(4, 5.05, formatNotChecked(view, options)),
    {
      ...createListBlock(4, [9], advisories),
      format: (count) => wrapParagraph(`Advisories: ${advisories.slice(0, count).join('; ')}.`),
    },
    createTextBlock(4, 1.5, wrapParagraph(describeScope(view, options))),
  ];
  const shown = fitBlocks(blocks, maxLines);
  const countShown = (block: Block) => shown.find((entry) => entry.block === block)?.count ?? 0;
  return {
    text: joinBlocks(shown),
    diagnosis,
    sentences: shown.flatMap(({ block, count }) => block.sentences?.slice(0, count) ?? []),
    members: countShown(table) === 0 ? [] : members,
  };
}

/** Scripts read the first word, so it is the verdict. The screen's state, such as NO WRITES, follows the colon. */
function pickFirstWord(view: ClusterView): string {
  const { label, level } = getBadge(view);
  const { verdict } = assessCluster(view);
  if (verdict === 'unknown') return 'UNKNOWN';
  // The report must not start with HEALTHY if the user has to act. The verdict of another rule set stands on its own.
  const isContradicted = verdict === 'healthy' && level !== 'ok' && view.rules === undefined;
  return isContradicted || label === 'NOTICE' ? label : verdict.toUpperCase();
}

function qualifyVerdict(view: ClusterView, { quick }: ReportOptions): string {
  if (assessCluster(view).verdict === 'unknown') return '';
  if (quick) return ' (quick check)';
  const ruleSet = view.rules === undefined ? '' : ` by the ${view.rules} rules`;
  return `${ruleSet}${view.clusterId === undefined && view.members.length > 0 ? ' (metrics only)' : ''}`;
}

/** A member that is too busy to serve two metrics pages has no finding, because nothing was measured. */
function describeMissingRates(view: ClusterView, { quick }: ReportOptions): string | undefined {
  const unmeasured = view.members.filter(lacksSecondPage);
  if (quick || unmeasured.length === 0 || getBadge(view).label !== 'HEALTHY') return undefined;
  const scope = unmeasured.length < view.members.length ? ` on ${joinLabels(unmeasured)}` : '';
  return `${getDiagnosis(view).brief ?? 'The metrics show no problem'}, but no latency or rate could be measured${scope}.`;
}

/** Informational advisories are the same in every report, so they come after the measurements. */
export const isInfoAdvisory = ({ check, severity }: Finding): boolean =>
  check === 'version-advisory' && severity === 'info';

type ShownBlock = { readonly block: Block; readonly count: number; readonly text: string };

/** Adds items in the order of their ranks while they fit. The headline stays, however narrow the terminal is. */
function fitBlocks(blocks: readonly Block[], maxLines: number): readonly ShownBlock[] {
  const items = blocks.flatMap(({ ranks }, index) => ranks.map((rank, i) => ({ index, rank, count: i + 1 })));
  let shown = blocks.map((block) => ({ block, count: 0, text: '' }));
  for (const { index, rank, count } of items.toSorted((a, b) => a.rank - b.rank)) {
    const entry = shown[index];
    if (entry?.count !== count - 1) continue;
    const extended = shown.with(index, { ...entry, count, text: entry.block.format(count) });
    if (rank === 0 || joinBlocks(extended).split('\n').length - 1 <= maxLines) shown = extended;
  }
  return shown;
}

function joinBlocks(shown: readonly ShownBlock[]): string {
  const groups = Map.groupBy(shown, ({ block }) => block.group);
  const texts = [...groups.values()].map((group) => group.map(({ text }) => text).join(''));
  return texts.filter((text) => text !== '').join('\n');
}

function createTextBlock(group: number, rank: number, text: string): Block {
  return { group, ranks: text === '' ? [] : [rank], format: () => text };
}

function createListBlock(
  group: number,
  [firstRank, laterRank = firstRank]: readonly [number, number?],
  texts: readonly (string | undefined)[],
  label = '',
): Block {
  const sentences = texts.flatMap((text) => text || []);
  const ranks = sentences.map((_, i) => (i === 0 ? firstRank : laterRank));
  return { group, ranks, sentences, format: (count) => wrapLabeled(sentences.slice(0, count), label) };
}

/** All steps are in this block. A list that stops halfway says so, because it would otherwise read as the whole fix. */
function createStepsBlock(advice: NumberedAdvice, isFull: boolean): Block {
  const { lastImmediate, last } = advice;
  if (isFull) return createTextBlock(2, 3, wrapAdvice(advice, last, 'do    ') + wrapManualAdvice(advice, '      '));
  const formatRest = (count: number) =>
    count < lastImmediate ? `      and ${plural(last - count, '# more step')}\n` : '';
  return {
    group: 2,
    ranks: Array.from({ length: lastImmediate }, (_, i) => (i === 0 ? 3 : 4.2)),
    format: (count) => wrapAdvice(advice, count, 'do    ') + formatRest(count),
  };
}

/** In a large cluster, only the unhealthy members, if there are any. */
function pickMembers({ members }: ClusterView): readonly MemberView[] {
  if (members.length <= maxMembers) return members;
  const unhealthy = members.filter(({ level }) => level !== 'ok');
  return (unhealthy.length > 0 ? unhealthy : members).slice(0, maxMembers);
}

function formatMembers(view: ClusterView, members: readonly MemberView[], { quick }: ReportOptions): string {
  if (members.length === 0) return '';
  const omitted = view.members.length - members.length;
  const table = formatMemberTable({ ...view, members }, quick ? statusColumns : undefined);
  return omitted === 0 ? table : `${table}and ${omitted} more\n`;
}

const maxPastEvents = 3;

/** The latest events from before the check. */
function listPastEvents(view: ClusterView): readonly string[] {
  const entries = listRecentEntries(view).filter(
    ({ source, severity, events }) => source !== undefined && (severity !== 'info' || events.length > 0),
  );
  const shown = sortBySeverity(entries)
    .slice(0, maxPastEvents)
    .sort((a, b) => b.at - a.at);
  const omitted = entries.length - shown.length;
  return [
    ...shown.map(({ at, text }) => `${formatClock(at)} ${text}`),
    omitted > 0 && `and ${plural(omitted, '# more event')} (etcdoc top)`,
  ].filter(isPresent);
}

/** Explains why a member can be marked although the verdict ignores it. */
function listInactiveNotes({ disabledChecks = [], findings }: ClusterView, isFull: boolean): readonly string[] {
  const pending = [...new Set(findings.filter(({ isPending }) => isPending).map(({ check }) => check))];
  return [
    // The notes about fsyncs and commits describe the same disks.
    findings.find(isModestDisk)?.text,
    ...findings.flatMap((finding) => (isFull && finding.isUsual && !isModestDisk(finding) ? finding.text : [])),
    disabledChecks.length > 0 &&
      `${plural(disabledChecks, '# check is', '# checks are')} disabled in the config file: ${joinFirstFew(disabledChecks, 3)}`,
    pending.length > 0 && `${plural(pending, '# alert is', '# alerts are')} pending: ${joinFirstFew(pending, 3)}`,
  ].filter(isPresent);
}

/** Possible problems that need a longer window. */
const formatNotConfirmed = (view: ClusterView): string =>
  wrapParagraphs(
    listUnconfirmed(view).map(
      ({ text, windowSeconds }) => `Not confirmed: ${text}. Use --window ${windowSeconds} to check it.`,
    ),
  );

/** One line for all checks that could not run. */
function formatNotChecked(view: ClusterView, { disabled, quick }: ReportOptions): string {
  if (view.members.every(({ access }) => access === 'down')) return '';
  if (quick) return wrapParagraph('Not checked: latencies and rates. Run etcdoc check without --quick for these.');
  const results = listCheckResults(view, disabled);
  const unknown = results.flatMap(({ check, state }) => (state === 'unknown' ? check.title : []));
  const titles = [...new Set([...listPendingChecks(view), ...unknown])];
  const lines = [3, 2, 1].map((maxTitles) => `Not checked: ${joinFirstFew(titles, maxTitles)}.`);
  const line = lines.find(({ length }) => length <= getReportWidth()) ?? lines.at(-1) ?? '';
  return titles.length === 0 ? '' : wrapParagraph(line);
}

/** "Checked cluster 99aa4484c3b1f0d2 (etcd 3.6.5) at 2026-12-17T06:49:40Z.", for the reader of a ticket. */
function describeScope(view: ClusterView, { from }: ReportOptions): string {
  const { versions, at } = view;
  const version = versions.length === 0 ? '' : ` (etcd ${versions.join(', ')})`;
  return `${from?.recorded ? 'Replayed' : 'Checked'} ${nameCluster(view)}${version} at ${formatRfc3339(at)}.`;
}

function nameCluster({ clusterId, kubernetes, endpoints, members }: ClusterView): string {
  if (clusterId !== undefined) return `cluster ${clusterId}`;
  if (kubernetes !== undefined) return `context ${kubernetes.context}`;
  const names = members.length > 0 ? members.map(({ label }) => label) : endpoints.map(({ endpoint }) => endpoint);
  return joinFirstFew(names, 1) || 'no endpoint';
}

/** A single check has no baseline from which it could see a burst. */
function describeLargeReads({ members }: ClusterView, { source }: Diagnosis): string | undefined {
  const busiest = findMaxReading(members, 'clientSentBytesPerSecond');
  const isInHeadline = source !== undefined && 'cause' in source && source.cause === 'overload';
  if (busiest === undefined || busiest.value < largeReadBytesPerSecond || isInHeadline) return undefined;
  return `large reads: ${busiest.member.label} sends ${formatBytes(busiest.value)}/s to clients (etcdoc diagnose clients)`;
}

/** An idle Kubernetes cluster writes less than this. */
const minWritesPerSecond = 10;

/** For example, "52/s writes, 95% of them configmaps in ci by label-sync". Returns undefined for an idle cluster. */
function describeMainWriter({ writes }: ClusterView): string | undefined {
  const [first] = writes?.writers ?? [];
  if (writes === undefined || first === undefined) return undefined;
  const { writesPerSecond } = writes.total;
  if (writesPerSecond < minWritesPerSecond) return undefined;
  const author = first.writer === undefined ? '' : ` by ${first.writer}`;
  const noun = writes.isRejected ? 'attempted writes' : 'writes';
  return `${formatPerSecond(writesPerSecond)} ${noun}, ${formatRatio(first.share)} of them ${describeWriteTarget(first)}${author}`;
}
