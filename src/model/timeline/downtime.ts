import { getOrCreate, incrementCount } from '../../util/collections.ts';
import { plural } from '../../util/format.ts';
import { findCauseDefinition } from '../causes/causes.ts';
import { listForms, trimPeriod } from '../core/message.ts';
import { timings } from '../core/timings.ts';
import { findLastRestart } from '../history/member-history.ts';
import type { CauseId } from '../view/cause.ts';
import type { Finding } from '../view/finding.ts';
import {
  describeAbsences,
  describeEarlierAbsence,
  findCommonSpan,
  haveEndedTogether,
  haveStartedTogether,
  type MemberAbsence,
  trackAbsences,
} from './absences.ts';
import { buildLabel, describeWritePause, formatWholeSeconds, listOrCount, measurePauseSince } from './labels.ts';
import {
  type EntryLabel,
  type EntryStore,
  isRecentEntry,
  type OpenEntry,
  raiseSeverity,
  type TimelineTick,
} from './open-entry.ts';
import { getOutageSpan, getOutageTitle, labelEndedOutage, type Outage, trackOutages } from './outages.ts';

/** The topic for members that are down, hung or restarting, and for the resulting quorum loss. */
export const downtimeTopic = 'absent';

/** The observations for one timeline entry. Members are identified by name. */
type Downtime = {
  readonly names: Set<string>;
  readonly restarts: Map<string, number>;
  readonly causes: Set<CauseId>;
  readonly absences: MemberAbsence[];
  readonly outages: Outage[];
  /** The downtime began before the first sample. */
  readonly preexisting: boolean;
  /** Too few voters were healthy in some sample, even if the rest still reported a leader. */
  lostQuorum?: boolean | undefined;
  version?: string | undefined;
  /** The number of downtimes merged into this one. */
  count: number;
  maxSeconds: number;
  pauseSeconds: number | undefined;
};

/** Members that go down one after another within this time count as one rolling restart. */
const rollingRestartMs = 180_000;

/** Returns a function that updates a downtime entry from its active findings, on every sample until it ends. */
export function createDowntimeTracker(entries: EntryStore) {
  const downtimes = new WeakMap<OpenEntry, Downtime>();
  return (entry: OpenEntry, findings: readonly Finding[], tick: TimelineTick): void => {
    const downtime = getOrCreate(downtimes, entry, () => createDowntime(entry.at === tick.moment.earlier(0)?.at));
    recordSample(downtime, entry, findings.filter(isMemberDown), tick);
    const outage = trackOutages(downtime.outages, entry, entries, tick);
    if (entry.endedAt === undefined) {
      entry.label = outage
        ? describeOngoingOutage(outage, downtime, findings)
        : describeOngoing(downtime, findings, tick);
      return;
    }
    downtime.maxSeconds = (entry.endedAt - entry.at) / 1000;
    if (isSlowFirstResponse(downtime)) {
      absorbOutages(downtime.outages, entry, entries);
      entry.severity = 'info';
      entry.label = buildLabel(`first response after ${formatWholeSeconds(downtime.maxSeconds)}`, []);
      return;
    }
    downtime.pauseSeconds = measurePause(entry, downtime, tick);
    if (isOutage(downtime)) {
      entry.label = concludeOutages(downtime, entry, entries, tick) ?? entry.label;
      return;
    }
    const earlier = [...entries.all].findLast((other) => other.topic === downtimeTopic && other !== entry);
    const before = earlier && isRecentEntry(earlier, entry.at, rollingRestartMs) ? downtimes.get(earlier) : undefined;
    if (!earlier || !before || !canMerge(before, downtime)) {
      entry.label = describeEnded(downtime, tick) ?? { ...entry.label, span: undefined };
      return;
    }
    mergeDowntime(before, downtime);
    entries.merge(entry, earlier);
    raiseSeverity(earlier, entry.severity);
    earlier.endedAt = entry.endedAt;
    earlier.label = describeEnded(before, tick) ?? earlier.label;
  };
}

const createDowntime = (preexisting: boolean): Downtime => ({
  preexisting,
  names: new Set(),
  restarts: new Map(),
  causes: new Set(),
  absences: [],
  outages: [],
  count: 1,
  maxSeconds: 0,
  pauseSeconds: undefined,
});

/** etcdoc had seen no member yet, and its first requests can be slow on a busy or booting host. */
const isSlowFirstResponse = (downtime: Downtime): boolean =>
  downtime.preexisting &&
  downtime.names.size === 0 &&
  isOutage(downtime) &&
  downtime.maxSeconds <= timings.startSeconds;

const isMemberDown = ({ check, subjectType }: Finding): boolean => check === 'member-down' && subjectType === 'member';

function recordSample(downtime: Downtime, { events }: OpenEntry, down: readonly Finding[], tick: TimelineTick): void {
  downtime.lostQuorum ||= tick.view.quorum.healthy + (tick.view.quorum.unknown ?? 0) < tick.view.quorum.needed;
  for (const { subjectName } of down) downtime.names.add(subjectName);
  trackAbsences(downtime.absences, down, tick);
  for (const { cause } of tick.view.causes)
    if (findCauseDefinition({ cause })?.reportsDowntime) downtime.causes.add(cause);
  for (const { category, subject = '', subjectName = '' } of tick.events.filter((event) => events.includes(event))) {
    if (category !== 'restart') continue;
    downtime.names.add(subjectName);
    incrementCount(downtime.restarts, subjectName);
    downtime.version = findLastRestart(tick.moment, subject)?.versions?.[1] ?? downtime.version;
  }
}

/** An election between two samples pauses writes unnoticed, so a measured pause of zero then means unknown. */
function measurePause({ at, events }: OpenEntry, downtime: Downtime, { moment }: TimelineTick) {
  const { lostQuorum, preexisting, causes } = downtime;
  if (preexisting || causes.has('no-answer')) return undefined;
  const seconds = measurePauseSince(at, moment);
  const couldMissPause = lostQuorum || at === moment.at || events.some(({ category }) => category === 'leader');
  return seconds === 0 && couldMissPause ? undefined : seconds;
}

const isOutage = ({ outages }: Downtime): boolean => outages.length > 0;

/** Whether `next` continues a rolling restart with one new member, or repeats the same single member. */
function canMerge(before: Downtime, next: Downtime): boolean {
  const [name, other] = next.names;
  if (name === undefined || other !== undefined || isOutage(before)) return false;
  return !before.preexisting && before.names.size === (before.names.has(name) ? 1 : before.count);
}

function mergeDowntime(target: Downtime, source: Downtime): void {
  for (const name of source.names) target.names.add(name);
  for (const cause of source.causes) target.causes.add(cause);
  for (const [name, times] of source.restarts) target.restarts.set(name, (target.restarts.get(name) ?? 0) + times);
  target.version = source.version ?? target.version;
  target.count += 1;
  target.maxSeconds = Math.max(target.maxSeconds, source.maxSeconds);
  const pauses = [target.pauseSeconds, source.pauseSeconds];
  const sum = (target.pauseSeconds ?? 0) + (source.pauseSeconds ?? 0);
  target.pauseSeconds = sum === 0 && pauses.includes(undefined) ? undefined : sum;
}

const listDown = (findings: readonly Finding[]): readonly string[] =>
  findings.filter(isMemberDown).map(({ subjectName }) => subjectName);

function describeOngoingOutage(outage: Outage, { absences }: Downtime, findings: readonly Finding[]): EntryLabel {
  const down = listDown(findings);
  const effects = [down.length > 0 && `${listOrCount(down, 'members')} down`, 'no writes'];
  const details = [...(outage.cause === 'quorum-lost' ? effects : []), describeEarlierAbsence(absences, outage.at)];
  return { ...buildLabel(getOutageTitle(outage), details), span: getOutageSpan(outage) };
}

function describeOngoing({ absences }: Downtime, findings: readonly Finding[], { view }: TimelineTick): EntryLabel {
  const causes = view.causes.filter(({ cause }) => findCauseDefinition({ cause })?.reportsDowntime);
  const down = listDown(findings);
  if (down.length === 0) return buildLabel(trimPeriod(causes[0]?.headline ?? findings[0]?.text ?? ''), []);
  const state = causes.some(({ cause }) => cause === 'member-down') ? 'down' : 'not responding';
  const finding = findings.find(isMemberDown);
  const span = findCommonSpan(absences, down);
  const earlier = span && down.length > 1 && describeEarlierAbsence(absences, span.at);
  const details = [earlier, finding?.shorter?.[0] ?? finding?.text];
  return { ...buildLabel(`${listOrCount(down, 'members')} ${state}`, details), span };
}

/** Names the entry after its last quorum loss, or else its last outage. Other outages keep their own entries. */
function concludeOutages(
  downtime: Downtime,
  entry: OpenEntry,
  entries: EntryStore,
  tick: TimelineTick,
): EntryLabel | undefined {
  const { outages, absences } = downtime;
  const loss = outages.findLast(({ cause }) => cause === 'quorum-lost');
  // When all members restart, the first one back has no quorum until the next has started.
  const isPartOfStart = loss === undefined || (includesAll(downtime, tick) && loss.seconds <= timings.startSeconds);
  if (hasRestarted(downtime) && haveStartedTogether(absences) && isPartOfStart) {
    absorbOutages(outages, entry, entries);
    return describeEnded(downtime, tick);
  }
  const main = loss ?? outages.at(-1);
  if (main === undefined) return undefined;
  absorbOutages([main], entry, entries);
  // Members that were only out of sight are not known to have been down.
  const known = loss || hasRestarted(downtime) ? absences : absences.filter(({ at }) => at < main.at);
  const label = labelEndedOutage(main, describeAbsences(known));
  if (!includesAll(downtime, tick) || !hasRestarted(downtime)) return label;
  const text = `${label.text}; all ${downtime.names.size} members restarted`;
  return { ...label, text, shorter: listForms(label) };
}

function absorbOutages(outages: readonly Outage[], target: OpenEntry, entries: EntryStore): void {
  for (const { entry } of outages) if (entry) entries.merge(entry, target);
}

const includesAll = ({ names }: Downtime, { view }: TimelineTick): boolean =>
  names.size > 1 && view.members.every(({ label }) => names.has(label));

const hasRestarted = ({ names, restarts }: Downtime): boolean => names.size > 0 && restarts.size === names.size;

function describeEnded(downtime: Downtime, tick: TimelineTick): EntryLabel | undefined {
  const { names, absences, version, count, pauseSeconds } = downtime;
  if (names.size === 0) return undefined;
  const subject = includesAll(downtime, tick) ? `all ${names.size} members` : listOrCount(names, 'members');
  const lostQuorum = downtime.causes.has('quorum-lost');
  const writes = lostQuorum && !pauseSeconds ? 'writes stopped' : describeWritePause(pauseSeconds);
  const isStaggered = names.size > 1 && count === 1 && !(haveStartedTogether(absences) && haveEndedTogether(absences));
  if (!isStaggered) return describeRecovered(downtime, subject, writes);
  // "m1 and m2 were down" would give both the duration of the whole entry.
  const short = hasRestarted(downtime) ? `${subject} restarted` : `downtime of ${subject}`;
  return buildLabel(short, [version && `now ${version}`, ...describeAbsences(absences), writes]);
}

function describeRecovered(downtime: Downtime, subject: string, writes: string | undefined): EntryLabel {
  const { names, restarts, causes, version, count, maxSeconds } = downtime;
  const isRestart = hasRestarted(downtime);
  const state = `${plural(names.size, 'was', 'were')} ${causes.has('member-down') ? 'down' : 'unresponsive'}`;
  const times = names.size > 1 ? 1 : isRestart ? Math.max(...restarts.values()) : count;
  const short = `${subject} ${isRestart ? 'restarted' : state}${times > 1 ? ` ${times} times` : ''}`;
  const manner = names.size === 1 ? '' : count > 1 ? ' one by one' : ' at once';
  const duration =
    maxSeconds > 0 &&
    times <= count &&
    `${isRestart ? 'down' : 'lasted'} ${downtime.preexisting ? 'at least ' : count > 1 ? 'up to ' : ''}${formatWholeSeconds(maxSeconds)}`;
  return buildLabel(short, [version && `now ${version}`, duration, writes], `${short}${manner}`);
}
