import { timings } from '../../core/timings.ts';
import { type AbsenceKind, downKinds } from '../../sample/absence.ts';
import type { LoggedRun } from '../../sample/log-sample.ts';
import type { PastSource } from '../past/evidence.ts';
import type { SampleTime, ValueChange } from '../store/value-changes.ts';
import type { RestartOutcome } from './restart-detector.ts';

/** One period in which a member was away. A restart between two samples is an episode that ends where it starts. */
export type Episode = {
  readonly kind: AbsenceKind;
  /** The first sample without the member, and the first one with it again. */
  readonly start: SampleTime;
  readonly end?: SampleTime | undefined;
  /** The last response before the episode, in wall ms. Undefined if the episode can be older than `start`. */
  readonly lastSeenAt: number | undefined;
  readonly wasLeader: boolean;
  /** Its node was cordoned, or it held the maintenance lock. */
  readonly wasPlanned: boolean;
  /** At some point no other host responded either, so the fault may have been on etcdoc's side. */
  readonly wasOutOfSight?: boolean | undefined;
  /** The evidence can arrive after the end. */
  readonly outcome: RestartOutcome;
  /** A process can start and exit several times before it serves clients again. */
  readonly exits: readonly MemberExit[];
  readonly restarts: readonly MemberRestart[];
  /** Set if the episode was over before the first sample. */
  readonly source?: PastSource | undefined;
};

/** The evidence that the process ran is its responses, its peers' connections, or a log or WAL. */
export type MemberExit = LoggedRun & { readonly evidence: 'responses' | 'peers' | 'files' };

/** The sample that proved a new process. */
export type MemberRestart = SampleTime & {
  /** The process started after this time, in wall ms. */
  readonly after: number;
  /** The old and the new version, if they differ. */
  readonly versions?: readonly [string, string] | undefined;
  /** No earlier process has responded, so this can be the member's first start. */
  readonly isFirstSighting: boolean;
};

/** The part of a moment that these queries need. */
type WithEpisodes = SampleTime & {
  memberChanges(id: string, key: 'episodes'): readonly ValueChange<readonly Episode[]>[];
};

/** Returns a member's recent episodes, oldest first. Only the last one can be ongoing. */
export const listEpisodes = (moment: WithEpisodes, id: string): readonly Episode[] =>
  moment.memberChanges(id, 'episodes').at(-1)?.value ?? [];

/** Returns the episodes that overlap the last `seconds`. */
export const listRecentEpisodes = (moment: WithEpisodes, id: string, seconds: number): readonly Episode[] =>
  listEpisodes(moment, id).filter(({ end = moment }) => moment.mono - end.mono < seconds * 1000);

export function findOngoingEpisode(moment: WithEpisodes, id: string): Episode | undefined {
  const last = listEpisodes(moment, id).at(-1);
  return last?.end === undefined ? last : undefined;
}

/** Whether the member stopped serving, as opposed to being cut off or unobserved. */
export const isDowntime = ({ kind, outcome }: Episode): boolean => outcome === 'restarted' || downKinds.includes(kind);

/** Whether its process or its host was gone, rather than unresponsive. */
export const wasGone = ({ kind }: Episode): boolean => kind === 'port-closed' || kind === 'host-unreachable';

/** Whether the member missed a poll, for whatever reason. */
export const isUnreached = ({ kind, start, end }: Episode): boolean =>
  kind !== 'cut-off' && kind !== 'isolated' && start !== end;

/** A single failed poll, or the moment that a member needs to find a new leader, does not interrupt anything. */
export const isLasting = (episode: Episode, now: number): boolean =>
  episode.kind !== 'unobserved' && getEpisodeSeconds(episode, now) > timings.pauseSeconds;

/** `now` is in wall ms. */
export const getEpisodeSeconds = ({ start, end }: Episode, now: number): number => ((end?.at ?? now) - start.at) / 1000;

/** Returns the last restart of a member that responded both before and after it. */
export function findLastRestart(moment: WithEpisodes, id: string): MemberRestart | undefined {
  const restart = findLastStart(listEpisodes(moment, id));
  return restart?.isFirstSighting ? undefined : restart;
}

export const findLastStart = (episodes: readonly Episode[]): MemberRestart | undefined =>
  episodes.findLast(({ outcome }) => outcome === 'restarted')?.restarts.at(-1);

/** Returns Infinity if no restart was observed. */
export function getSecondsSinceRestart(moment: WithEpisodes, id: string): number {
  const restart = findLastRestart(moment, id);
  return restart === undefined ? Number.POSITIVE_INFINITY : (moment.mono - restart.mono) / 1000;
}

/** The number of episodes that are retained per member. */
export const maxEpisodes = 50;

/** A count that reaches the retention limit is only a lower bound. */
export const formatRestartCount = (count: number): string => `${count >= maxEpisodes ? 'at least ' : ''}${count}`;
