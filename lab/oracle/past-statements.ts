import type { TimelineEntry } from '../../src/model/view/timeline-entry.ts';
import { sumBy } from '../../src/util/math.ts';
import { formatUtcTime } from '../samples/watch-recording.ts';
import type { AppliedFault, FaultKind, Truth } from './truth.ts';

export const restarts: readonly FaultKind[] = ['planned-reboot', 'restart', 'kill', 'crash', 'quorum-lost'];

const toleranceMs = 10_000;
/** The client of the truth writes once per second, and the WAL's clock has whole seconds. */
const maxExcessSeconds = 3;
/** A member is away until it has a leader again, and a client notices that even later. */
const maxShortfallSeconds = 6;

export const isDuring = (span: { at: number; endedAt: number }, { startedAt, recoveredAt }: AppliedFault): boolean =>
  span.endedAt >= startedAt - toleranceMs && span.at <= recoveredAt + toleranceMs;

const newLeader =
  /(?:leader moved to|last to|-> |leader changed: (?=\S+ (?:re-)?elected)) ?(cp-\d)|(cp-\d) became leader/g;

/** The members that a statement names, apart from the leaders. */
export const listBlamed = (statement: string): readonly string[] =>
  statement
    .replace(newLeader, '')
    .replace(/leader changed: cp-\d/, '')
    .match(/cp-\d/g) ?? [];

/** Checks the times, and every name and figure in the entry and in its recap. */
export function findInventions(entry: TimelineEntry, truth: Truth): readonly string[] {
  const { at, endedAt = at, text, source, recap } = entry;
  const faults = truth.faults.filter((fault) => isDuring({ at, endedAt }, fault));
  const statement = text.replace(` (${source})`, '');
  if (/ started$/.test(statement) && at < (truth.faults[0]?.startedAt ?? 0)) return [];
  const hasTimes = [at, endedAt].every((time) => faults.some((fault) => isDuring({ at: time, endedAt: time }, fault)));
  return [statement, ...(recap ? [recap.text, ...(recap.details ?? [])] : [])]
    .filter((one) => !hasTimes || !hasTrueWords(one, faults) || !hasTrueFigures(one, faults, truth))
    .map((one) => `${formatUtcTime(at)} ${one}`);
}

function hasTrueWords(statement: string, faults: readonly AppliedFault[]): boolean {
  const has = (...kinds: readonly FaultKind[]) => faults.some(({ kind }) => kinds.includes(kind));
  const isTrueOfAll = has('quorum-lost', 'growth') && /^\S+ was without a leader/.test(statement);
  const leaders = Array.from(statement.matchAll(newLeader), ([, moved, became]) => moved ?? became);
  const claims: readonly (readonly [RegExp, boolean])[] = [
    [/\bstarted/, has('growth', ...restarts)],
    [/restarted/, has(...restarts)],
    [/rebooted|maintenance/, has('planned-reboot')],
    [/quorum/i, has('quorum-lost', 'growth')],
    [/full/, has('nospace')],
    [/leader (changed|moved)|became leader|election/, faults.some(({ hadElection }) => hadElection)],
  ];
  return (
    claims.every(([words, isTrue]) => isTrue || !words.test(statement)) &&
    leaders.every((name) => faults.some(({ nextLeader = name }) => nextLeader === name)) &&
    (isTrueOfAll || listBlamed(statement).every((name) => faults.some(({ members }) => members.includes(name))))
  );
}

const figure =
  /(?<names>(?:cp-\d(?: and )?)+)|(?<pause>(?:lost|paused|no writes) (?:\d+ times, )?for )?(?<bound>at least )?\b(?:(?<minutes>\d+)m)?(?<seconds>\d+)s\b(?! without a leader)/g;

/** A figure belongs to the outage that it follows, or else to the members that were named last. */
function hasTrueFigures(statement: string, faults: readonly AppliedFault[], { acknowledgedAt }: Truth): boolean {
  let owners: readonly string[] = [];
  return [...statement.matchAll(figure)].every(({ groups = {} }) => {
    if (groups.names !== undefined) owners = groups.names.split(' and ');
    if (groups.seconds === undefined) return true;
    const seconds = 60 * Number(groups.minutes ?? 0) + Number(groups.seconds);
    const isWithin = (minMs: number, maxMs: number) =>
      seconds <= maxMs / 1000 + maxExcessSeconds &&
      (groups.bound !== undefined || seconds >= minMs / 1000 - maxShortfallSeconds);
    const pauses = faults.map((fault) => measureLongestPause(acknowledgedAt, fault));
    if (groups.pause !== undefined) return [...pauses, sumBy(pauses, Number)].some((ms) => isWithin(ms, ms));
    return owners.every((name) =>
      faults.some(({ kind, members, startedAt, appliedAt = startedAt, removedAt, recoveredAt }) =>
        members.includes(name)
          ? isWithin(removedAt - appliedAt, recoveredAt - startedAt)
          : kind === 'quorum-lost' && isWithin(0, recoveredAt - startedAt),
      ),
    );
  });
}

function measureLongestPause(acknowledgedAt: readonly number[], { startedAt, recoveredAt }: AppliedFault): number {
  const within = acknowledgedAt.filter((at) => at > startedAt && at < recoveredAt);
  const times = [startedAt, ...within, recoveredAt].sort((a, b) => a - b);
  return Math.max(0, ...times.slice(1).map((at, index) => at - (times[index] ?? at)));
}
