import { plural } from '../../util/format.ts';
import { sumBy } from '../../util/math.ts';
import { capitalize } from '../../util/strings.ts';
import { findCauseDefinition } from '../causes/causes.ts';
import { listForms, trimPeriod } from '../core/message.ts';
import { timings } from '../core/timings.ts';
import {
  findLastStart,
  formatRestartCount,
  getEpisodeSeconds,
  isUnreached,
  wasGone,
} from '../history/episodes/episodes.ts';
import { qualifyDuration } from '../history/streak.ts';
import type { Finding } from '../view/finding.ts';
import { getBestCaseMargin } from '../view/quorum.ts';
import {
  describeAbsences,
  describeEarlierAbsence,
  findCommonSpan,
  haveEndedTogether,
  haveStartedTogether,
  listNamedEpisodes,
  type NamedEpisode,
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

/** The episodes and outages of one timeline entry. */
type Downtime = {
  /** The members that were reported down or restarted, by id. */
  readonly names: Map<string, string>;
  episodes: readonly NamedEpisode[];
  readonly outages: Outage[];
  /** The downtime began before the first sample. */
  readonly preexisting: boolean;
  /** Too few voters were healthy in some sample, even if the rest still reported a leader. */
  lostQuorum?: boolean | undefined;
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
    const downtime = downtimes.getOrInsertComputed(entry, () =>
      createDowntime(entry.at === tick.moment.earlier(0)?.at),
    );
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
  names: new Map(),
  episodes: [],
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

function recordSample(
  downtime: Downtime,
  { at, events }: OpenEntry,
  down: readonly Finding[],
  tick: TimelineTick,
): void {
  downtime.lostQuorum ||= getBestCaseMargin(tick.view.quorum) < 0;
  const restarts = events.filter(({ category }) => category === 'restart');
  for (const { subject = '', subjectName = '' } of [...down, ...restarts]) downtime.names.set(subject, subjectName);
  downtime.episodes = listNamedEpisodes(downtime.names, at, tick.moment);
}

/** An election between two samples pauses writes unnoticed, so a measured pause of zero then means unknown. */
function measurePause({ at, events }: OpenEntry, downtime: Downtime, { moment }: TimelineTick) {
  const { lostQuorum, preexisting, outages } = downtime;
  if (preexisting || outages.some(({ cause }) => cause === 'no-answer')) return undefined;
  const seconds = measurePauseSince(at, moment);
  const couldMissPause = lostQuorum || at === moment.at || events.some(({ category }) => category === 'leader');
  return seconds === 0 && couldMissPause ? undefined : seconds;
}

const isOutage = ({ outages }: Downtime): boolean => outages.length > 0;

/** Whether `next` continues a rolling restart with one new member, or repeats the same single member. */
function canMerge(before: Downtime, next: Downtime): boolean {
  const [id, other] = next.names.keys();
  if (id === undefined || other !== undefined || isOutage(before)) return false;
  return !before.preexisting && before.names.size === (before.names.has(id) ? 1 : before.count);
}

function mergeDowntime(target: Downtime, source: Downtime): void {
  for (const [id, name] of source.names) target.names.set(id, name);
  target.episodes = [...target.episodes, ...source.episodes];
  target.count += 1;
  target.maxSeconds = Math.max(target.maxSeconds, source.maxSeconds);
  const pauses = [target.pauseSeconds, source.pauseSeconds];
  const sum = (target.pauseSeconds ?? 0) + (source.pauseSeconds ?? 0);
  target.pauseSeconds = sum === 0 && pauses.includes(undefined) ? undefined : sum;
}

const listDown = (findings: readonly Finding[]): readonly string[] =>
  findings.filter(isMemberDown).map(({ subjectName }) => subjectName);

function describeOngoingOutage(outage: Outage, { episodes }: Downtime, findings: readonly Finding[]): EntryLabel {
  const down = listDown(findings);
  const effects = [down.length > 0 && `${listOrCount(down, 'members')} down`, 'no writes'];
  const details = [...(outage.cause === 'quorum-lost' ? effects : []), describeEarlierAbsence(episodes, outage.at)];
  return { ...buildLabel(getOutageTitle(outage), details), span: getOutageSpan(outage) };
}

function describeOngoing({ episodes }: Downtime, findings: readonly Finding[], { view }: TimelineTick): EntryLabel {
  const causes = view.causes.filter(({ cause }) => findCauseDefinition({ cause })?.reportsDowntime);
  const down = listDown(findings);
  if (down.length === 0) return buildLabel(trimPeriod(causes[0]?.headline ?? findings[0]?.text ?? ''), []);
  const state = causes.some(({ cause }) => cause === 'member-down') ? 'down' : 'not responding';
  const finding = findings.find(isMemberDown);
  const span = findCommonSpan(episodes, down);
  const earlier = span && down.length > 1 && describeEarlierAbsence(episodes, span.at);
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
  const { outages, episodes } = downtime;
  const loss = outages.findLast(({ cause }) => cause === 'quorum-lost');
  // When all members restart, the first one back has no quorum until the next has started.
  const isPartOfStart = loss === undefined || (includesAll(downtime, tick) && loss.seconds <= timings.startSeconds);
  if (hasRestarted(downtime) && haveStartedTogether(episodes) && isPartOfStart) {
    absorbOutages(outages, entry, entries);
    return describeEnded(downtime, tick);
  }
  const main = loss ?? outages.at(-1);
  if (main === undefined) return undefined;
  absorbOutages([main], entry, entries);
  // Members that were only out of sight are not known to have been down.
  const known = loss || hasRestarted(downtime) ? episodes : episodes.filter(({ start }) => start.at < main.at);
  const label = labelEndedOutage(main, describeAbsences(known));
  if (!includesAll(downtime, tick) || !hasRestarted(downtime)) return label;
  const text = `${label.text}; all ${downtime.names.size} members restarted`;
  return { ...label, text, shorter: listForms(label) };
}

function absorbOutages(outages: readonly Outage[], target: OpenEntry, entries: EntryStore): void {
  for (const { entry } of outages) if (entry) entries.merge(entry, target);
}

const includesAll = ({ names }: Downtime, { view }: TimelineTick): boolean =>
  names.size > 1 && view.members.every(({ id }) => names.has(id));

const hasRestarted = ({ names, episodes }: Downtime): boolean =>
  names.size > 0 && new Set(episodes.flatMap(({ name, restarts }) => restarts.map(() => name))).size === names.size;

/** Labels episodes that were over before the first sample. */
export function describeEndedDowntime(
  episodes: readonly (NamedEpisode & { readonly memberId: string })[],
  pauseSeconds: number | undefined,
  tick: TimelineTick,
): EntryLabel | undefined {
  const names = new Map(episodes.map(({ memberId, name }) => [memberId, name]));
  const maxSeconds = Math.max(0, ...episodes.map((episode) => getEpisodeSeconds(episode, tick.view.at)));
  const count = names.size === 1 ? episodes.length : 1;
  const isPartial = episodes.some(({ lastSeenAt }) => lastSeenAt === undefined);
  return describeEnded({ ...createDowntime(isPartial), names, episodes, count, maxSeconds, pauseSeconds }, tick);
}

function describeEnded(downtime: Downtime, tick: TimelineTick): EntryLabel | undefined {
  const { names, episodes, count, pauseSeconds } = downtime;
  if (names.size === 0) return undefined;
  const version = findLastStart(episodes)?.versions?.[1];
  const subject = includesAll(downtime, tick) ? `all ${names.size} members` : listOrCount(names.values(), 'members');
  const lostQuorum = downtime.outages.some(({ cause }) => cause === 'quorum-lost');
  const writes = lostQuorum && !pauseSeconds ? 'writes stopped' : describeWritePause(pauseSeconds);
  const isStaggered = names.size > 1 && count === 1 && !(haveStartedTogether(episodes) && haveEndedTogether(episodes));
  const opening = includesAll(downtime, tick) ? capitalize(subject) : subject;
  if (!isStaggered) return describeRecovered(downtime, { subject, opening }, writes);
  // "m1 and m2 were down" would give both the duration of the whole entry.
  const short = hasRestarted(downtime) ? `${subject} restarted` : `downtime of ${subject}`;
  const absences = describeAbsences(episodes).filter(() => episodes.some(({ start, end }) => start !== end));
  const recap = { text: `${opening} ${hasRestarted(downtime) ? 'restarted' : 'were unavailable until'}` };
  return { ...buildLabel(short, [version && `now ${version}`, ...absences, writes]), recap };
}

/** `opening` is the subject at the start of a sentence. The name of a member keeps its case. */
type Subject = { readonly subject: string; readonly opening: string };

function describeRecovered(downtime: Downtime, { subject, opening }: Subject, writes: string | undefined): EntryLabel {
  const { names, episodes, count, maxSeconds } = downtime;
  const version = findLastStart(episodes)?.versions?.[1];
  const isRestart = hasRestarted(downtime);
  const state = `${plural(names.size, 'was', 'were')} ${nameState(episodes)}`;
  const occurrences = isRestart ? sumBy(episodes, ({ restarts }) => restarts.length) : count;
  const times = names.size > 1 ? 1 : occurrences;
  const predicate = `${isRestart ? 'restarted' : state}${times > 1 ? ` ${formatRestartCount(times)} times` : ''}`;
  const short = `${subject} ${predicate}`;
  const order = count > 1 ? ' one by one' : ' at once';
  const manner = names.size === 1 ? '' : order;
  const duration =
    maxSeconds > 0 &&
    times <= count &&
    `${isRestart ? 'down' : 'lasted'} ${formatBound(downtime.preexisting, count)}${formatWholeSeconds(maxSeconds)}`;
  const length = `for ${qualifyDuration(formatWholeSeconds(maxSeconds), downtime.preexisting)}, until`;
  const singleEnding = isRestart ? '' : ` ${length}`;
  const ending = times > 1 ? ', last' : singleEnding;
  // The recap is dated at the end of the entry, which can be a later absence without a restart.
  const last = episodes.slice(-1).filter(({ outcome }) => isRestart && names.size === 1 && outcome !== 'restarted');
  const recap = { text: `${opening} ${predicate}${last.length > 0 ? `, and was ${nameState(last)} until` : ending}` };
  return { ...buildLabel(short, [version && `now ${version}`, duration, writes], `${short}${manner}`), recap };
}

function nameState(episodes: readonly NamedEpisode[]): string {
  if (episodes.some(wasGone)) return 'down';
  if (episodes.some(isUnreached) || episodes.length === 0) return 'unresponsive';
  return episodes.some(({ kind }) => kind === 'isolated') ? 'without a leader' : 'cut off';
}

function formatBound(isPreexisting: boolean | undefined, episodes: number): string {
  if (isPreexisting) return 'at least ';
  return episodes > 1 ? 'up to ' : '';
}
