import { plural } from '../basics/format.ts';
import { getOrCreate } from '../basics/get-or-create.ts';
import { trimPeriod } from '../basics/message.ts';
import { findCauseRow } from '../causes/cause-words.ts';
import { lastRestart } from '../history/member-history.ts';
import type { CauseId } from '../view/cause.ts';
import type { Finding } from '../view/finding.ts';
import { isRecent, type Now, type Thread, type Threads, type Words, worsen } from './thread.ts';
import { fewNames, pauseSince, wholeSeconds, wordsOf, writesText } from './words.ts';

/** The topic for members that are down, hung or restarting, and for the resulting quorum loss. */
export const absent = 'absent';

/** The observations for one timeline entry. Members are identified by name. */
type Downtime = {
  readonly names: Set<string>;
  readonly restarts: Map<string, number>;
  readonly causes: Set<CauseId>;
  /** The downtime began before the first sample. */
  readonly wasFound: boolean;
  /** Too few voters were healthy in some sample, even if the rest still reported a leader. */
  lostQuorum?: boolean | undefined;
  version?: string | undefined;
  /** The number of downtimes merged into this one. */
  count: number;
  longestSeconds: number;
  pauseSeconds: number | undefined;
};

/** Members that go down one after another within this time count as one rolling restart. */
const rollingRestartMs = 180_000;

/** Returns a function that updates a downtime entry from its active findings, on every sample until it ends. */
export function createAbsences(entries: Threads): (entry: Thread, findings: readonly Finding[], tick: Now) => void {
  const downtimes = new WeakMap<Thread, Downtime>();
  return (entry, findings, tick) => {
    const downtime = getOrCreate(downtimes, entry, () => createDowntime(entry.at === tick.moment.earlier(0)?.at));
    const down = findings.filter(isMemberDown).map(({ subjectName }) => subjectName);
    recordSample(downtime, entry, down, tick);
    if (entry.endedAt === undefined) {
      entry.words = describeOngoing(down, findings, tick);
      return;
    }
    downtime.longestSeconds = (entry.endedAt - entry.at) / 1000;
    downtime.pauseSeconds =
      downtime.wasFound || downtime.causes.has('no-answer') ? undefined : measurePause(entry, downtime, tick);
    const earlier = [...entries.all].findLast((other) => other.topic === absent && other !== entry);
    const before = earlier && isRecent(earlier, entry.at, rollingRestartMs) ? downtimes.get(earlier) : undefined;
    if (!earlier || !before || !canMerge(before, downtime)) {
      entry.words = describeEnded(downtime, tick) ?? entry.words;
      return;
    }
    mergeDowntime(before, downtime);
    entries.merge(entry, earlier);
    worsen(earlier, entry.severity);
    earlier.endedAt = entry.endedAt;
    earlier.words = describeEnded(before, tick) ?? earlier.words;
  };
}

const createDowntime = (preexisting: boolean): Downtime => ({
  wasFound: preexisting,
  names: new Set(),
  restarts: new Map(),
  causes: new Set(),
  count: 1,
  longestSeconds: 0,
  pauseSeconds: undefined,
});

const isMemberDown = ({ check, subjectType }: Finding): boolean => check === 'member-down' && subjectType === 'member';

function recordSample(downtime: Downtime, { events }: Thread, down: readonly string[], tick: Now): void {
  downtime.lostQuorum ||= tick.view.quorum.healthy + (tick.view.quorum.unknown ?? 0) < tick.view.quorum.needed;
  for (const name of down) downtime.names.add(name);
  for (const { cause } of tick.view.causes) if (findCauseRow({ cause })?.isAbsence) downtime.causes.add(cause);
  for (const { about, subject = '', subjectName = '' } of tick.events.filter((event) => events.includes(event))) {
    if (about !== 'restart') continue;
    downtime.names.add(subjectName);
    downtime.restarts.set(subjectName, (downtime.restarts.get(subjectName) ?? 0) + 1);
    downtime.version = lastRestart(tick.moment, subject)?.versions?.[1] ?? downtime.version;
  }
}

/** An election between two samples pauses writes unnoticed, so a measured pause of zero then means unknown. */
function measurePause({ at, events }: Thread, { lostQuorum }: Downtime, { moment }: Now): number | undefined {
  const seconds = pauseSince(at, moment);
  return seconds === 0 && (lostQuorum || at === moment.at || events.some(({ about }) => about === 'leader'))
    ? undefined
    : seconds;
}

const isOutage = ({ causes }: Downtime): boolean => causes.has('quorum-lost') || causes.has('no-answer');

/** Whether `next` continues a rolling restart with one new member, or repeats the same single member. */
function canMerge(before: Downtime, next: Downtime): boolean {
  const [name, other] = next.names;
  if (name === undefined || other !== undefined || isOutage(before) || isOutage(next)) return false;
  return !before.wasFound && before.names.size === (before.names.has(name) ? 1 : before.count);
}

function mergeDowntime(target: Downtime, source: Downtime): void {
  for (const name of source.names) target.names.add(name);
  for (const cause of source.causes) target.causes.add(cause);
  for (const [name, times] of source.restarts) target.restarts.set(name, (target.restarts.get(name) ?? 0) + times);
  target.version = source.version ?? target.version;
  target.count += 1;
  target.longestSeconds = Math.max(target.longestSeconds, source.longestSeconds);
  const pauses = [target.pauseSeconds, source.pauseSeconds];
  const sum = (target.pauseSeconds ?? 0) + (source.pauseSeconds ?? 0);
  target.pauseSeconds = sum === 0 && pauses.includes(undefined) ? undefined : sum;
}

function describeOngoing(down: readonly string[], findings: readonly Finding[], { view }: Now): Words {
  const causes = view.causes.filter(({ cause }) => findCauseRow({ cause })?.isAbsence);
  const hasCause = (id: CauseId) => causes.some(({ cause }) => cause === id);
  const subject = fewNames(down, 'members');
  if (hasCause('no-answer')) return wordsOf('cluster unreachable', []);
  if (hasCause('quorum-lost')) return wordsOf('quorum lost', [down.length > 0 && `${subject} down`, 'no writes']);
  if (down.length === 0) return wordsOf(trimPeriod(causes[0]?.headline ?? findings[0]?.text ?? ''), []);
  const state = hasCause('member-down') ? 'down' : 'not responding';
  const finding = findings.find(isMemberDown);
  return wordsOf(`${subject} ${state}`, [finding?.shorter?.[0] ?? finding?.text]);
}

function describeEnded(downtime: Downtime, { view }: Now): Words | undefined {
  const { names, restarts, causes } = downtime;
  const isAll = names.size > 1 && view.members.every(({ label }) => names.has(label));
  const subject = isAll ? `all ${names.size} members` : fewNames(names, 'members');
  const hasRestarted = names.size > 0 && restarts.size === names.size;
  const writes =
    causes.has('quorum-lost') && !downtime.pauseSeconds ? 'writes stopped' : writesText(downtime.pauseSeconds);
  if (isOutage(downtime) && !(isAll && hasRestarted)) {
    if (!causes.has('quorum-lost'))
      return wordsOf(hasRestarted ? `${subject} restarted` : 'cluster was unreachable', []);
    return wordsOf('quorum was lost', [names.size > 0 && `${subject} down`, writes]);
  }
  return names.size === 0 ? undefined : describeRecovered(downtime, subject, writes);
}

function describeRecovered(downtime: Downtime, subject: string, writes: string | undefined): Words {
  const { names, restarts, causes, version, count, longestSeconds } = downtime;
  const hasRestarted = restarts.size === names.size;
  const state = `${plural(names.size, 'was', 'were')} ${causes.has('member-down') ? 'down' : 'unresponsive'}`;
  const times = names.size > 1 ? 1 : hasRestarted ? Math.max(...restarts.values()) : count;
  const short = `${subject} ${hasRestarted ? 'restarted' : state}${times > 1 ? ` ${times} times` : ''}`;
  const manner = names.size === 1 ? '' : count > 1 ? ' one by one' : ' at once';
  const duration =
    longestSeconds > 0 &&
    times <= count &&
    `${hasRestarted ? 'down' : 'lasted'} ${downtime.wasFound ? 'at least ' : count > 1 ? 'up to ' : ''}${wholeSeconds(longestSeconds)}`;
  return wordsOf(short, [version && `now ${version}`, duration, writes], `${short}${manner}`);
}
