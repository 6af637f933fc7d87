import { describeRollback } from '../../model/checks/storage/rollback.ts';
import { sortBySeverity } from '../../model/core/severity.ts';
import type { StateColor } from '../../model/summary/state-definition.ts';
import type { Period } from '../../model/timeline/period/period.ts';
import type { PeriodRow } from '../../model/timeline/period/period-timeline.ts';
import { compareBadges, isProblemState } from '../../model/timeline/period/period-timeline.ts';
import { compareNames } from '../../model/view/members/members.ts';
import { hasOnlyMetrics } from '../../model/view/service.ts';
import { formatTimes, joinLabels, joinNames, plural } from '../../util/format.ts';
import { formatPeriodTime, formatSpanLength, formatSpanTotal } from './format-time.ts';

/** States the impact and its cause in one or two sentences. */
export function summarizePeriod(period: Period): string {
  const outages = period.timeline.filter(({ kind, badge }) => kind === 'state' && badge?.label === 'NO WRITES');
  const outage = findMainProblem(period, outages);
  const [earlier] = sortBySeverity(
    period.timeline.filter(({ kind, severity }) => kind === 'earlier' && severity !== 'info').reverse(),
  );
  const before = earlier && describeEarlierRow(period, earlier);
  const sentences = outage
    ? [...describeOutages(period, outage), before]
    : [
        before,
        `${describeService(period, earlier !== undefined)}${describeMaintenance(period)}.`,
        describeMainProblem(period),
      ];
  return sentences.filter(Boolean).join(' ');
}

function describeEarlierRow(period: Period, row: PeriodRow): string {
  const when =
    row.severity === 'critical' ? `for ${formatRowSpan(period, row)}` : `at ${formatPeriodTime(period, row.at)}`;
  return `Before the first sample, ${row.short} ${when}.`;
}

/** Returns the screen's worst color. Lost data is red, and unknown data loss or write availability is never green. */
export function pickPeriodColor({ timeline, data, writes, clientImpact }: Period): StateColor {
  if (data.kind === 'rolled-back' || clientImpact.count > 0) return 'red';
  if (timeline.some(({ badge }) => badge?.color === 'orange')) return 'orange';
  if (data.kind !== 'intact' || !writes.wasKnown || timeline.some(isProblem)) return 'gray';
  return timeline.some(({ kind }) => kind === 'maintenance') ? 'blue' : 'green';
}

const isProblem = ({ badge }: PeriodRow): boolean => badge !== undefined && isProblemState(badge);

/** Returns the longest of the rows with the worst state, and prefers one that has a headline. */
function findMainProblem({ to }: Period, rows: readonly PeriodRow[]): PeriodRow | undefined {
  const measure = ({ at, endedAt = to }: PeriodRow) => endedAt - at;
  return rows.toSorted(
    (a, b) => compareBadges(a.badge, b.badge) || measure(b) - measure(a) || Number(!a.headline) - Number(!b.headline),
  )[0];
}

function describeOutages(period: Period, longest: PeriodRow): readonly string[] {
  const { unavailable } = period.writes;
  const subject = period.data.kind === 'rolled-back' ? 'Stored data was lost, and writes' : 'Writes';
  const outage = `${formatRowSpan(period, longest)}: ${longest.short}${describeAbsentMembers(period, longest)}`;
  if (unavailable.count === 1)
    return [`${subject} stopped for ${outage}.`, ...(unavailable.isOngoing ? ['They still failed at the end.'] : [])];
  const end = unavailable.isOngoing ? ', and still failed at the end' : '';
  return [
    `${subject} stopped ${formatTimes(unavailable.count)}, for ${formatSpanTotal(unavailable)} in total${end}.`,
    `The longest outage lasted ${outage}.`,
  ];
}

/** Names the members that were unavailable for at least half of the outage: " while cp-2 and cp-3 were down". */
function describeAbsentMembers({ timeline, to }: Period, { at, endedAt = to }: PeriodRow): string {
  const episodes = timeline
    .filter((row) => Math.min(endedAt, row.endedAt ?? to) - Math.max(at, row.at) >= (endedAt - at) / 2)
    .flatMap(({ episode }) => episode ?? []);
  const clauses = Array.from(
    Map.groupBy(episodes, ({ state }) => state),
    ([absence, group]) => {
      const names = group.map(({ name }) => name).sort(compareNames);
      return `${joinNames(names)} ${plural(names, 'was', 'were')} ${absence}`;
    },
  );
  return clauses.length === 0 ? '' : ` while ${joinNames(clauses)}`;
}

/** After an earlier incident, a claim about writes must say that it covers only the samples. */
function describeService(period: Period, followsIncident: boolean): string {
  const { writes, gaps, leaderChanges, clientImpact, data, timeline, lastView } = period;
  if (data.kind === 'rolled-back') return `Stored data was lost when ${describeRollback(data.rollback)}`;
  if (!writes.wasKnown) return 'It is unknown whether writes worked';
  const isUnobserved = timeline.some(({ badge }) => badge?.label === 'NO ANSWER');
  if (clientImpact.count > 0 && !isUnobserved) return `Clients were affected for ${formatSpanTotal(clientImpact)}`;
  if (writes.unknown.seconds > 0) return `For ${formatSpanTotal(writes.unknown)}, it is unknown whether writes worked`;
  const scope = followsIncident ? ' during the recording' : '';
  if (writes.unknown.count + gaps.count > 0 || hasOnlyMetrics(lastView)) return `No write outage was seen${scope}`;
  return `${leaderChanges > 0 ? 'Writes paused only for leader elections' : 'Writes never stopped'}${scope}`;
}

function describeMaintenance({ nodeSteps, members, from, clientImpact, timeline }: Period): string {
  const troubled = timeline.filter(isProblem).map(({ memberId }) => memberId);
  const planned = nodeSteps.filter(
    ({ memberId, isUnplanned, backAt = 0 }) => !isUnplanned && backAt > from && !troubled.includes(memberId),
  );
  // Next to an impact, the maintenance would read as its cause.
  if (planned.length === 0 || clientImpact.count > 0) return '';
  const names = joinLabels(members.filter(({ id }) => planned.some(({ memberId }) => memberId === id)));
  return `; ${names} ${planned.every(({ hasRebooted }) => hasRebooted) ? 'rebooted' : 'restarted etcd'} as planned`;
}

function describeMainProblem(period: Period): string {
  const problems = period.timeline.filter(isProblem);
  const main = problems.find(({ cause }) => cause === 'went-back') ?? findMainProblem(period, problems);
  if (main === undefined) return 'The samples show no problem.';
  const subject = problems.length === 1 ? 'The only problem' : 'The worst problem';
  const cause = main.headline === undefined ? ` (${main.short}).` : `: "${main.headline}"`;
  return `${subject} lasted ${formatRowSpan(period, main)}${cause}`;
}

/** For example, "at least 50s from 06:46:10". */
function formatRowSpan(period: Period, { at, endedAt, isPartial = false }: PeriodRow): string {
  const span = { at, endedAt: endedAt ?? period.to, isPartial: isPartial || endedAt === undefined };
  return `${formatSpanLength(span)} from ${formatPeriodTime(period, at)}`;
}
