import { plural } from '../basics/format.ts';
import { getOrCreate } from '../basics/get-or-create.ts';
import { trimPeriod } from '../basics/message.ts';
import { findCauseRow } from '../causes/cause-words.ts';
import { lastRestart } from '../history/member-history.ts';
import type { CauseId } from '../view/cause.ts';
import type { Finding } from '../view/finding.ts';
import { isRecent, type Now, type Thread, type Threads, type Words, worsen } from './thread.ts';
import { fewNames, pauseSince, wholeSeconds, wordsOf, writesText } from './words.ts';

/** The topic of members that are down, hang or restart, and of the quorum that goes with them. */
export const absent = 'absent';

/** What was seen in one thread. Members stand by their names. */
type Absence = {
  readonly names: Set<string>;
  readonly restarts: Map<string, number>;
  readonly causes: Set<CauseId>;
  /** Whether it had begun before the first sample. */
  readonly wasFound: boolean;
  /** Whether too few voters were healthy in a sample; the others may still name a leader then. */
  lostQuorum?: boolean | undefined;
  version?: string | undefined;
  /** Of the absences that it is made of. */
  count: number;
  longestSeconds: number;
  pauseSeconds: number | undefined;
};

/** Members that go one after the other within this time are one restart of the cluster. */
const inTurnMs = 180_000;

/** Gives its words to the thread of absent members, with each sample up to its end. `findings` are those in force in it. */
export function createAbsences(threads: Threads): (thread: Thread, findings: readonly Finding[], now: Now) => void {
  const absences = new WeakMap<Thread, Absence>();
  return (thread, findings, now) => {
    const absence = getOrCreate(absences, thread, () => noAbsence(thread.at === now.moment.earlier(0)?.at));
    const down = findings.filter(isMemberDown).map(({ subjectName }) => subjectName);
    record(absence, thread, down, now);
    if (thread.endedAt === undefined) {
      thread.words = goingOnWords(down, findings, now);
      return;
    }
    absence.longestSeconds = (thread.endedAt - thread.at) / 1000;
    absence.pauseSeconds =
      absence.wasFound || absence.causes.has('no-answer') ? undefined : pauseOf(thread, absence, now);
    const earlier = [...threads.all].findLast((one) => one.topic === absent && one !== thread);
    const before = earlier && isRecent(earlier, thread.at, inTurnMs) ? absences.get(earlier) : undefined;
    if (!earlier || !before || !isInTurn(before, absence)) {
      thread.words = endedWords(absence, now) ?? thread.words;
      return;
    }
    add(before, absence);
    threads.merge(thread, earlier);
    worsen(earlier, thread.severity);
    earlier.endedAt = thread.endedAt;
    earlier.words = endedWords(before, now) ?? earlier.words;
  };
}

const noAbsence = (wasFound: boolean): Absence => ({
  wasFound,
  names: new Set(),
  restarts: new Map(),
  causes: new Set(),
  count: 1,
  longestSeconds: 0,
  pauseSeconds: undefined,
});

const isMemberDown = ({ check, subjectType }: Finding): boolean => check === 'member-down' && subjectType === 'member';

function record(absence: Absence, { events }: Thread, down: readonly string[], now: Now): void {
  absence.lostQuorum ||= now.view.quorum.healthy + (now.view.quorum.unknown ?? 0) < now.view.quorum.needed;
  for (const name of down) absence.names.add(name);
  for (const { cause } of now.view.causes) if (findCauseRow({ cause })?.isAbsence) absence.causes.add(cause);
  for (const { about, subject = '', subjectName = '' } of now.events.filter((event) => events.includes(event))) {
    if (about !== 'restart') continue;
    absence.names.add(subjectName);
    absence.restarts.set(subjectName, (absence.restarts.get(subjectName) ?? 0) + 1);
    absence.version = lastRestart(now.moment, subject)?.versions?.[1] ?? absence.version;
  }
}

/** An election between two samples stops the writes unseen: then it is not known that they went on. */
function pauseOf({ at, events }: Thread, { lostQuorum }: Absence, { moment }: Now): number | undefined {
  const seconds = pauseSince(at, moment);
  return seconds === 0 && (lostQuorum || at === moment.at || events.some(({ about }) => about === 'leader'))
    ? undefined
    : seconds;
}

const isOutage = ({ causes }: Absence): boolean => causes.has('quorum-lost') || causes.has('no-answer');

/** Whether one more member went alone, or the only one again. */
function isInTurn(before: Absence, next: Absence): boolean {
  const [name, other] = next.names;
  if (name === undefined || other !== undefined || isOutage(before) || isOutage(next)) return false;
  return !before.wasFound && before.names.size === (before.names.has(name) ? 1 : before.count);
}

function add(whole: Absence, part: Absence): void {
  for (const name of part.names) whole.names.add(name);
  for (const cause of part.causes) whole.causes.add(cause);
  for (const [name, times] of part.restarts) whole.restarts.set(name, (whole.restarts.get(name) ?? 0) + times);
  whole.version = part.version ?? whole.version;
  whole.count += 1;
  whole.longestSeconds = Math.max(whole.longestSeconds, part.longestSeconds);
  const pauses = [whole.pauseSeconds, part.pauseSeconds];
  const sum = (whole.pauseSeconds ?? 0) + (part.pauseSeconds ?? 0);
  whole.pauseSeconds = sum === 0 && pauses.includes(undefined) ? undefined : sum;
}

function goingOnWords(down: readonly string[], findings: readonly Finding[], { view }: Now): Words {
  const causes = view.causes.filter(({ cause }) => findCauseRow({ cause })?.isAbsence);
  const has = (id: CauseId) => causes.some(({ cause }) => cause === id);
  const who = fewNames(down, 'members');
  if (has('no-answer')) return wordsOf('cluster unreachable', []);
  if (has('quorum-lost')) return wordsOf('quorum lost', [down.length > 0 && `${who} down`, 'no writes']);
  if (down.length === 0) return wordsOf(trimPeriod(causes[0]?.headline ?? findings[0]?.text ?? ''), []);
  const state = has('member-down') ? 'down' : 'not responding';
  const finding = findings.find(isMemberDown);
  return wordsOf(`${who} ${state}`, [finding?.shorter?.[0] ?? finding?.text]);
}

function endedWords(absence: Absence, { view }: Now): Words | undefined {
  const { names, restarts, causes, version, count, longestSeconds } = absence;
  const isAll = names.size > 1 && view.members.every(({ label }) => names.has(label));
  const who = isAll ? `all ${names.size} members` : fewNames(names, 'members');
  const hasRestarted = names.size > 0 && restarts.size === names.size;
  const writes =
    causes.has('quorum-lost') && !absence.pauseSeconds ? 'writes stopped' : writesText(absence.pauseSeconds);
  if (isOutage(absence) && !(isAll && hasRestarted)) {
    if (!causes.has('quorum-lost')) return wordsOf(hasRestarted ? `${who} restarted` : 'cluster was unreachable', []);
    return wordsOf('quorum was lost', [names.size > 0 && `${who} down`, writes]);
  }
  if (names.size === 0) return undefined;
  const gone = causes.has('member-down')
    ? `${plural(names.size, 'was', 'were')} down`
    : `${plural(names.size, 'was', 'were')} unresponsive`;
  const times = names.size > 1 ? 1 : hasRestarted ? Math.max(...restarts.values()) : count;
  const short = `${who} ${hasRestarted ? 'restarted' : gone}${times > 1 ? ` ${times} times` : ''}`;
  const how = names.size === 1 ? '' : count > 1 ? ' one by one' : ' at once';
  const away =
    longestSeconds > 0 &&
    times <= count &&
    `${hasRestarted ? 'down' : 'lasted'} ${absence.wasFound ? 'at least ' : count > 1 ? 'up to ' : ''}${wholeSeconds(longestSeconds)}`;
  return wordsOf(short, [version && `now ${version}`, away, writes], `${short}${how}`);
}
