import { formatDuration, howOften, joinNames, namesOf, plural } from '../../model/basics/format.ts';
import { type Severity, worstFirst } from '../../model/basics/severity.ts';
import type { MemberPeriod } from '../../model/summary/period/member-period.ts';
import type { Period } from '../../model/summary/period/period.ts';
import { totalOf } from './words.ts';

/** The whole period in one sentence. */
export function answerOf(period: Period): string {
  const { seconds, missingSeconds } = period;
  const missing = missingSeconds > 0 ? `, of which ${formatDuration(missingSeconds)} were not recorded` : '';
  const parts = [
    membersPart(period),
    writesPart(period),
    ...failedPart(period),
    ...troublePart(period),
    dataPart(period),
  ];
  return `In ${formatDuration(seconds)}${missing}, ${parts.join('; ')}.`;
}

/** How bad the period was at its worst. What is not known is not well. */
export function severityOf({ happenings, data, writes }: Period): Severity {
  const worst = worstFirst(happenings)[0]?.severity ?? 'info';
  if (data.kind === 'went-back' || worst === 'critical') return 'critical';
  return data.kind === 'kept' && writes.wasKnown && writes.without.count === 0 ? worst : 'warning';
}

function membersPart(period: Period): string {
  if (period.members.every(({ away }) => away === undefined)) return 'no member could be queried';
  const groups = [...Map.groupBy(period.members, (member) => classifyMember(period, member))];
  const parts = groups.flatMap(([outcome, members]) =>
    outcome === undefined ? [] : [`${namesOf(members)} ${plural(members, outcomes[outcome][0], outcomes[outcome][1])}`],
  );
  return joinNames(parts) || 'no member was down';
}

const outcomes = {
  unknown: ['could not be queried', 'could not be queried'],
  stillDown: ['was still down at the end', 'were still down at the end'],
  planned: ['rebooted as planned', 'rebooted as planned'],
  wasDown: ['was temporarily down', 'were temporarily down'],
  restarted: ['restarted', 'restarted'],
} as const satisfies Record<string, readonly [one: string, many: string]>;

function classifyMember(
  { nodeSteps, from }: Period,
  { id, away, restarts }: MemberPeriod,
): keyof typeof outcomes | undefined {
  if (away === undefined) return 'unknown';
  if (away.goesOn) return 'stillDown';
  const times = Math.max(away.count, restarts);
  if (times === 0) return undefined;
  const planned = nodeSteps.filter(
    ({ memberId, unplanned, backAt = 0 }) => memberId === id && !unplanned && backAt > from,
  );
  if (planned.length >= times) return 'planned';
  return away.count > 0 ? 'wasDown' : 'restarted';
}

function writesPart({ writes: { without, unknown, wasKnown }, gaps, leaderChanges }: Period): string {
  if (!wasKnown) return 'it is unknown whether writes worked';
  if (without.count === 0 && unknown.count + gaps.count > 0) return 'no write outage was seen';
  if (without.count === 0)
    return leaderChanges > 0 ? 'writes paused only for leader elections' : 'writes never stopped';
  const long =
    without.count === 1 ? `for ${totalOf(without)}` : `${howOften(without.count)}, for ${totalOf(without)} in total`;
  return `writes stopped ${long}${without.goesOn ? ' and still failed at the end' : ''}`;
}

function failedPart({ members }: Period): string[] {
  const count = members.reduce((sum, { failures }) => sum + (failures.get('grpcFailedRatio') ?? 0), 0);
  return count === 0 ? [] : [`etcd counted ${plural(count, '# failed request')}`];
}

function troublePart({ happenings, leftOut }: Period): string[] {
  const problems = worstFirst(happenings.filter(({ severity }) => severity !== 'info'));
  const [worst] = problems;
  if (worst === undefined) return [];
  const least = leftOut > 0 ? 'at least ' : '';
  if (problems.length === 1) return [`there was ${least}1 problem (${worst.short})`];
  const critical = problems.filter(({ severity }) => severity === 'critical').length;
  return [`there were ${least}${plural(problems.length, '# problem')}, ${critical || 'none'} of them critical`];
}

function dataPart({ data }: Period): string {
  if (data.kind === 'kept') return 'there is no sign of lost data';
  return data.kind === 'went-back' ? 'data was lost' : 'it is unknown whether data was lost';
}
