import { formatClock } from '../../util/time.ts';
import { type Episode, getEpisodeSeconds, isUnreached, listEpisodes } from '../history/episodes/episodes.ts';
import type { Moment } from '../history/moment.ts';
import { qualifyDuration } from '../history/streak.ts';
import { formatWholeSeconds, listOrCount } from './labels.ts';
import type { EntrySpan } from './open-entry.ts';

/** An episode with the name of its member. */
export type NamedEpisode = Episode & { readonly name: string };

/** Returns the episodes since wall time `from` in which these members did not respond or restarted, oldest first. */
export function listNamedEpisodes(
  names: ReadonlyMap<string, string>,
  from: number,
  moment: Moment,
): readonly NamedEpisode[] {
  return [...names]
    .flatMap(([id, name]) => listEpisodes(moment, id).map((episode) => ({ ...episode, name })))
    .filter(
      (one) => (isUnreached(one) && (one.end?.at ?? Infinity) > from) || one.restarts.some(({ at }) => at >= from),
    )
    .sort((a, b) => a.start.at - b.start.at);
}

/** The time for which all of these members have been down. */
export function findCommonSpan(episodes: readonly NamedEpisode[], names: readonly string[]): EntrySpan | undefined {
  const latest = episodes.findLast(({ name, end }) => end === undefined && names.includes(name));
  return latest && { at: latest.start.at, endedAt: undefined, preexisting: isPreexisting(latest) };
}

/** "m1 down since 14:01:20", for the member that has been down longest, if that began well before `at`. */
export function describeEarlierAbsence(episodes: readonly NamedEpisode[], at: number): string | undefined {
  const first = episodes.find(({ end }) => end === undefined);
  if (first === undefined || isSimultaneous([first.start.at, at])) return undefined;
  return `${first.name} down since ${isPreexisting(first) ? 'before ' : ''}${formatClock(first.start.at)}`;
}

/** "m1 down 1m36s", "m2 and m3 down 45s": each member's longest finished episode, longest first. */
export function describeAbsences(episodes: readonly NamedEpisode[]): readonly string[] {
  const finished = episodes.filter(({ end }) => end !== undefined).toSorted((a, b) => getSeconds(b) - getSeconds(a));
  const longest = finished.filter((episode) => finished.find(({ name }) => name === episode.name) === episode);
  const formatLength = (episode: NamedEpisode): string => {
    if (hasUnknownLength(episode)) return 'restarted';
    const duration = qualifyDuration(formatWholeSeconds(getSeconds(episode)), isPreexisting(episode));
    const times = finished.filter(({ name }) => name === episode.name).length;
    return times > 1 ? `down ${times} times, up to ${duration}` : `down ${duration}`;
  };
  return Array.from(Map.groupBy(longest, formatLength), ([length, group]) => {
    const names = group.map(({ name }) => name);
    return `${listOrCount(names, 'members')} ${length}`;
  });
}

export const haveStartedTogether = (episodes: readonly NamedEpisode[]): boolean =>
  isSimultaneous(episodes.map(({ start }) => start.at));

export const haveEndedTogether = (episodes: readonly NamedEpisode[]): boolean =>
  isSimultaneous(episodes.flatMap(({ end }) => end?.at ?? []));

/** Members that fail together can be noticed a few samples apart. */
const simultaneousMs = 5000;

const isSimultaneous = (times: readonly number[]): boolean => Math.max(...times) - Math.min(...times) <= simultaneousMs;

/** A start time or an announcement does not show when the member went down. */
const hasUnknownLength = ({ source, start, end }: Episode): boolean => source !== undefined && start === end;

const isPreexisting = ({ lastSeenAt }: Episode): boolean => lastSeenAt === undefined;

const getSeconds = (episode: Episode): number => getEpisodeSeconds(episode, episode.start.at);
