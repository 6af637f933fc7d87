import type { Moment } from '../history/moment.ts';
import type { Change } from '../history/value-changes.ts';
import { lacksAddress, votersOf } from '../sample/access.ts';
import type { ReportedLeader } from '../sample/reported-leader.ts';
import type { LeaderSpan, Leadership } from './view.ts';

const hour = 3_600_000;

/** From when on a member led. */
type KnownLeader = Change<Extract<ReportedLeader, { state: 'leader' }>>;

/** Who leads and since when, who led before, and how often the leader changed, as far as the history shows it. */
export function leadershipOf(moment: Moment): Leadership {
  const { at: now, oldest } = moment;
  const changes = moment.changes('leader');
  const current = changes.at(-1)?.value;
  const leader = current?.state === 'leader' ? current : undefined;
  const elections = leaderChanges(changes);
  const last = elections.at(-1);
  return {
    id: leader?.id,
    name: leader?.name,
    since: leader && (last?.to ?? knownLeaders(changes)[0])?.at,
    changes: elections.filter(({ to }) => to.at > now - hour).length,
    changesSeconds: Math.max(0, Math.min(hour, now - oldest.at) / 1000),
    last: last && { from: last.from.value.name, to: last.to.value.name },
    spans: spansOf(changes, oldest.at, now),
  };
}

/** The elections after the first leader that was seen, oldest first. The same leader with a new term counts too. */
export function leaderChanges(changes: readonly Change<ReportedLeader>[]): LeaderChange[] {
  const leaders = knownLeaders(changes);
  return leaders.slice(1).flatMap((to, at) => {
    const from = leaders[at];
    if (from === undefined) return [];
    const isElectedAgain = termRose(from, to) && !hasTermOf(leaders[at - 1], from);
    return from.value.id !== to.value.id || isElectedAgain ? [{ from, to }] : [];
  });
}

/** A leader that is stopped hands over shortly before, and one that fails is replaced shortly after: a change within this time is no sign of instability. */
const downtimeMs = 60_000;

/** Whether a change of leader came from downtime: of the former leader, or of so many voters that there was no quorum. */
export function followsDowntime(moment: Moment, { from, to }: LeaderChange): boolean {
  const before = moment.earlier(to.sampleNumber - 1);
  const voters = before && votersOf(before.sample);
  if (voters && voters.answered + voters.all.filter(lacksAddress).length < voters.needed) return true;
  const former = moment.earlier(to.sampleNumber)?.member(from.value.id);
  if (former && lacksAddress(former)) return false;
  const changes = moment.memberChanges(from.value.id, 'access');
  return changes.some(({ value, mono }, at) => {
    const until = changes[at + 1]?.mono ?? Number.POSITIVE_INFINITY;
    return value === 'down' && mono <= to.mono + downtimeMs && until >= to.mono - downtimeMs;
  });
}

type LeaderChange = { readonly from: KnownLeader; readonly to: KnownLeader };

function knownLeaders(changes: readonly Change<ReportedLeader>[]): KnownLeader[] {
  return changes.filter((change): change is KnownLeader => change.value.state === 'leader');
}

function termRose(from: KnownLeader, to: KnownLeader): boolean {
  return from.value.term !== undefined && to.value.term !== undefined && to.value.term > from.value.term;
}

/** Status can name a new leader before its term. No term has two leaders: the next rise then belongs to the same election. */
function hasTermOf(former: KnownLeader | undefined, { value }: KnownLeader): boolean {
  return former !== undefined && former.value.id !== value.id && former.value.term === value.term;
}

/** While no member could be asked, there is no span. */
function spansOf(changes: readonly Change<ReportedLeader>[], oldestAt: number, now: number): LeaderSpan[] {
  return changes.flatMap((change, at) => {
    const toAt = changes[at + 1]?.at ?? now;
    if (change.value.state === 'unknown' || toAt < oldestAt) return [];
    const { state, ...leader } = change.value;
    return [{ fromAt: Math.max(oldestAt, change.at), toAt, ...(state === 'leader' ? leader : {}) }];
  });
}
