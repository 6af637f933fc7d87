import { getOrCreate, incrementCount } from '../../util/collections.ts';
import { plural } from '../../util/format.ts';
import { findCauseDefinition } from '../causes/causes.ts';
import { trimPeriod } from '../core/message.ts';
import { timings } from '../core/timings.ts';
import { findLastRestart } from '../history/member-history.ts';
import type { CauseId } from '../view/cause.ts';
import type { Finding } from '../view/finding.ts';
import { buildLabel, describeWritePause, formatWholeSeconds, listOrCount, measurePauseSince } from './labels.ts';
import {
  type EntryLabel,
  type EntryStore,
  isRecentEntry,
  type OpenEntry,
  raiseSeverity,
  type TimelineTick,
} from './open-entry.ts';

/** The topic for members that are down, hung or restarting, and for the resulting quorum loss. */
export const downtimeTopic = 'absent';

/** The observations for one timeline entry. Members are identified by name. */
type Downtime = {
  readonly names: Set<string>;
  readonly restarts: Map<string, number>;
  readonly causes: Set<CauseId>;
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
    const down = findings.filter(isMemberDown).map(({ subjectName }) => subjectName);
    recordSample(downtime, entry, down, tick);
    if (entry.endedAt === undefined) {
      entry.label = describeOngoing(down, findings, tick);
      return;
    }
    downtime.maxSeconds = (entry.endedAt - entry.at) / 1000;
    // etcdoc had seen no member yet, and its first requests can be slow on a busy or booting host.
    if (
      downtime.preexisting &&
      downtime.names.size === 0 &&
      isOutage(downtime) &&
      downtime.maxSeconds <= timings.startSeconds
    ) {
      entry.severity = 'info';
      entry.label = buildLabel(`first response after ${formatWholeSeconds(downtime.maxSeconds)}`, []);
      return;
    }
    downtime.pauseSeconds =
      downtime.preexisting || downtime.causes.has('no-answer') ? undefined : measurePause(entry, downtime, tick);
    const earlier = [...entries.all].findLast((other) => other.topic === downtimeTopic && other !== entry);
    const before = earlier && isRecentEntry(earlier, entry.at, rollingRestartMs) ? downtimes.get(earlier) : undefined;
    if (!earlier || !before || !canMerge(before, downtime)) {
      entry.label = describeEnded(downtime, tick) ?? entry.label;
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
  count: 1,
  maxSeconds: 0,
  pauseSeconds: undefined,
});

const isMemberDown = ({ check, subjectType }: Finding): boolean => check === 'member-down' && subjectType === 'member';

function recordSample(downtime: Downtime, { events }: OpenEntry, down: readonly string[], tick: TimelineTick): void {
  downtime.lostQuorum ||= tick.view.quorum.healthy + (tick.view.quorum.unknown ?? 0) < tick.view.quorum.needed;
  for (const name of down) downtime.names.add(name);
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
function measurePause({ at, events }: OpenEntry, { lostQuorum }: Downtime, { moment }: TimelineTick) {
  const seconds = measurePauseSince(at, moment);
  const couldMissPause = lostQuorum || at === moment.at || events.some(({ category }) => category === 'leader');
  return seconds === 0 && couldMissPause ? undefined : seconds;
}

const isOutage = ({ causes }: Downtime): boolean => causes.has('quorum-lost') || causes.has('no-answer');

/** Whether `next` continues a rolling restart with one new member, or repeats the same single member. */
function canMerge(before: Downtime, next: Downtime): boolean {
  const [name, other] = next.names;
  if (name === undefined || other !== undefined || isOutage(before) || isOutage(next)) return false;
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

function describeOngoing(down: readonly string[], findings: readonly Finding[], { view }: TimelineTick): EntryLabel {
  const causes = view.causes.filter(({ cause }) => findCauseDefinition({ cause })?.reportsDowntime);
  const hasCause = (id: CauseId) => causes.some(({ cause }) => cause === id);
  const subject = listOrCount(down, 'members');
  if (hasCause('no-answer')) return buildLabel('cluster unreachable', []);
  if (hasCause('quorum-lost')) return buildLabel('quorum lost', [down.length > 0 && `${subject} down`, 'no writes']);
  if (down.length === 0) return buildLabel(trimPeriod(causes[0]?.headline ?? findings[0]?.text ?? ''), []);
  const state = hasCause('member-down') ? 'down' : 'not responding';
  const finding = findings.find(isMemberDown);
  return buildLabel(`${subject} ${state}`, [finding?.shorter?.[0] ?? finding?.text]);
}

function describeEnded(downtime: Downtime, { view }: TimelineTick): EntryLabel | undefined {
  const { names, restarts, causes } = downtime;
  const isAll = names.size > 1 && view.members.every(({ label }) => names.has(label));
  const subject = isAll ? `all ${names.size} members` : listOrCount(names, 'members');
  const hasRestarted = names.size > 0 && restarts.size === names.size;
  const writes =
    causes.has('quorum-lost') && !downtime.pauseSeconds ? 'writes stopped' : describeWritePause(downtime.pauseSeconds);
  if (isOutage(downtime) && !(isAll && hasRestarted)) {
    if (!causes.has('quorum-lost'))
      return buildLabel(hasRestarted ? `${subject} restarted` : 'cluster was unreachable', []);
    return buildLabel('quorum was lost', [names.size > 0 && `${subject} down`, writes]);
  }
  return names.size === 0 ? undefined : describeRecovered(downtime, subject, writes);
}

function describeRecovered(downtime: Downtime, subject: string, writes: string | undefined): EntryLabel {
  const { names, restarts, causes, version, count, maxSeconds } = downtime;
  const hasRestarted = restarts.size === names.size;
  const state = `${plural(names.size, 'was', 'were')} ${causes.has('member-down') ? 'down' : 'unresponsive'}`;
  const times = names.size > 1 ? 1 : hasRestarted ? Math.max(...restarts.values()) : count;
  const short = `${subject} ${hasRestarted ? 'restarted' : state}${times > 1 ? ` ${times} times` : ''}`;
  const manner = names.size === 1 ? '' : count > 1 ? ' one by one' : ' at once';
  const duration =
    maxSeconds > 0 &&
    times <= count &&
    `${hasRestarted ? 'down' : 'lasted'} ${downtime.preexisting ? 'at least ' : count > 1 ? 'up to ' : ''}${formatWholeSeconds(maxSeconds)}`;
  return buildLabel(short, [version && `now ${version}`, duration, writes], `${short}${manner}`);
}
