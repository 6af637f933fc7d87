import { timings } from '../../core/timings.ts';
import type { Moment } from '../moment.ts';
import { estimateLoopExpiry, findOngoingLoop, isCrashLoop, listShortRuns } from './crash-loop.ts';
import { findLastStart, findOngoingEpisode, listEpisodes, type MemberExit } from './episodes.ts';
import { findFrequentDisconnects } from './failed-starts.ts';
import { getProcessAge } from './process-start.ts';

/** A member's latest exits that follow each other closely, whether etcdoc watched them or read them. */
export type ExitSeries = {
  /** Empty for a healthy member. */
  readonly exits: readonly MemberExit[];
  /** The kubelet can count more restarts than there are known exits. */
  readonly restarts: number;
  /** Whether there are so many exits that the member is unlikely to recover by itself. */
  readonly isLoop: boolean;
  /** Whether another exit is expected: the member has been neither up nor down for much longer than before. */
  readonly isOngoing: boolean;
};

/** A longer run starts a new series: without the log, slower restarts cannot be told from maintenance. */
const recoverySeconds = 100;

/** The episodes and the local log each miss some of the same exits, so the longer list is used instead of their sum. */
export function findRecentExits(moment: Moment, id: string): ExitSeries {
  const series = findSeriesInEpisodes(moment, id);
  const history = moment.sample.diagnostics?.exits?.find(({ memberId }) => memberId === id)?.history;
  const loop = findOngoingLoop(history, moment.at);
  if (loop === undefined) return series;
  const logged = loop.runs.map((run): MemberExit => ({ ...run, evidence: 'files' }));
  const exits = logged.length > series.exits.length ? logged : series.exits;
  return { exits, restarts: loop.restarts, isLoop: true, isOngoing: true };
}

function findSeriesInEpisodes(moment: Moment, id: string): ExitSeries {
  const episodes = listEpisodes(moment, id);
  // A host that went away is another kind of fault, and a closed port alone does not prove an exit.
  const relevant = episodes
    .slice(episodes.findLastIndex(({ kind }) => kind === 'host-unreachable') + 1)
    .filter(({ end, outcome }) => end === undefined || outcome === 'restarted');
  const all = relevant.flatMap((episode) => episode.exits);
  const exits = all.slice(-1 - listShortRuns({ runs: all }, recoverySeconds).length);
  // The run before the first exit is not part of the series, so its length does not matter.
  const runs = exits.map((exit, index) => (index === 0 ? { endedAt: exit.endedAt } : exit));
  const lastStartAt = findLastStart(episodes)?.at ?? moment.oldest.at;
  const hasExited = findOngoingEpisode(moment, id) && (exits.at(-1)?.endedAt ?? 0) >= lastStartAt;
  const expiresAt = estimateLoopExpiry({ runs, startedAt: hasExited ? undefined : lastStartAt }, recoverySeconds);
  const isOngoing = moment.at < expiresAt + (hasExited ? moment.sample.intervalSeconds * 1000 : 0);
  const reachesBack = exits.length === all.length && relevant.length === episodes.length;
  const isLoop = isCrashLoop(runs) || (isOngoing && reachesBack && wasLoopingBefore(moment, id, exits));
  return { exits, restarts: exits.length, isLoop, isOngoing };
}

/** The peers' counters show exits before the first sample. They lack timestamps, so a new start is needed too. */
function wasLoopingBefore(moment: Moment, id: string, exits: readonly MemberExit[]): boolean {
  const { oldest } = moment;
  const first = listEpisodes(moment, id).find(({ source }) => source === undefined);
  const wasDown = first !== undefined && first.lastSeenAt === undefined;
  if (wasDown && exits.at(-1)?.evidence === 'peers') return findFrequentDisconnects(moment.sample, id) !== undefined;
  const hasStarted = wasDown
    ? first.outcome === 'restarted'
    : getProcessAge(oldest.member(id)?.metrics, oldest.at) < timings.startSeconds;
  return hasStarted && (findFrequentDisconnects(oldest.sample, id)?.everySeconds ?? recoverySeconds) < recoverySeconds;
}
