import { type AbsenceKind, areOtherHostsSilent, classifyAbsence, downKinds } from '../../sample/absence.ts';
import { hasResponded, isConnectionRejected, isOnThisHost, isReconnecting } from '../../sample/access.ts';
import { isPreparedLock, type MaintenanceLock } from '../../sample/lock-sample.ts';
import { claimsLeadership } from '../../sample/raft-status.ts';
import type { ClusterSample, MemberSample } from '../../sample/sample.ts';
import { getMemberVersion } from '../../sample/versions.ts';
import type { SampleTime } from '../store/value-changes.ts';
import { type Episode, isDowntime, type MemberExit, maxEpisodes } from './episodes.ts';
import { createFailedStartDetector } from './failed-starts.ts';
import { createRestartDetector, type RestartVerdict } from './restart-detector.ts';

type EpisodeTracker = (time: SampleTime, sample: ClusterSample, member: MemberSample) => readonly Episode[];

/** An episode keeps at most this many exits, because it can hold a crash loop that lasts for days. */
const maxExits = 100;

/** Returns a function that takes one member's samples in order. The list keeps its identity until it changes. */
export function createEpisodeTracker(): EpisodeTracker {
  const detectRestart = createRestartDetector();
  const detectFailedStarts = createFailedStartDetector();
  let episodes: readonly Episode[] = [];
  /** The first and the last response of the current process, in wall ms. */
  let firstSeenAt: number | undefined;
  let lastSeenAt: number | undefined;
  let version: string | undefined;
  let hadStatus = false;
  let wasLeader = false;
  let lock: MaintenanceLock | undefined;

  /** A lock announces only the first restart, although its key can stay. */
  const holdsLock = (id: string): boolean =>
    lock?.memberId === id &&
    isPreparedLock(lock) &&
    !episodes.some(({ outcome, start }) => outcome === 'restarted' && start.at > (lock?.since ?? 0));

  function begin(kind: AbsenceKind, start: SampleTime, { id, node }: MemberSample, end?: SampleTime): Episode {
    const outcome = kind === 'cut-off' || kind === 'isolated' ? 'same-process' : 'unconfirmed';
    const circumstances = { lastSeenAt, wasLeader, wasPlanned: node?.cordoned === true || holdsLock(id) };
    const episode: Episode = { kind, start, end, ...circumstances, outcome, exits: [], restarts: [] };
    // A load balancer can close connections all the time, which must not push real episodes out of the list.
    const kept = episodes.filter((other) => other.start !== other.end || isDowntime(other));
    episodes = [...kept, episode].slice(-maxEpisodes);
    return episode;
  }

  function update(episode: Episode, changes: Partial<Episode>): void {
    if (Object.entries(changes).some(([name, value]) => episode[name as keyof Episode] !== value))
      episodes = episodes.with(episodes.indexOf(episode), { ...episode, ...changes });
  }

  const findOngoing = (): Episode | undefined => episodes.find(({ end }) => end === undefined);

  function trackAbsence(kind: AbsenceKind | undefined, time: SampleTime, member: MemberSample): void {
    const ongoing = findOngoing();
    const continued = ongoing && kind && continueKind(ongoing.kind, kind);
    if (ongoing) update(ongoing, continued ? { kind: continued } : { end: time });
    if (kind && !continued) begin(kind, time, member);
  }

  /** Each process that has responded exits once, however many samples show that. */
  function addExit({ exits, restarts }: Episode, endedAt: number): readonly MemberExit[] {
    const lastExit = exits.at(-1);
    if (lastExit && lastExit.endedAt > (restarts.at(-1)?.at ?? 0)) return exits;
    const seconds = Math.max(0, (lastSeenAt ?? 0) - (firstSeenAt ?? 0)) / 1000;
    return [...exits, { endedAt, seconds, evidence: 'responses' as const }].slice(-maxExits);
  }

  function trackOutcome({ sampleNumber, outcome, after }: RestartVerdict, time: SampleTime, member: MemberSample) {
    const ended = episodes.findLast(({ end }) => end?.sampleNumber === sampleNumber);
    // The peers can show that a member is back before its own page shows the restart.
    const unconfirmed = episodes.findLast(
      (one) => one.outcome === 'unconfirmed' && isDowntime(one) && one.start.at > after,
    );
    const episode = unconfirmed ?? ended ?? findOngoing() ?? begin('unobserved', time, member, time);
    if (outcome !== 'restarted') return episode.outcome === 'restarted' ? undefined : update(episode, { outcome });
    const current = getMemberVersion(member);
    const versions = version && current && version !== current ? ([version, current] as const) : undefined;
    const restart = { ...time, after, versions, isFirstSighting: lastSeenAt === undefined };
    update(episode, {
      outcome,
      exits: addExit(episode, time.at),
      restarts: [...episode.restarts, restart].slice(-maxExits),
    });
    firstSeenAt = (episode.end ?? time).at;
  }

  function trackOngoing(episode: Episode, sample: ClusterSample, member: MemberSample): void {
    const { statusError, metricsError } = member;
    // Without endpoints, only the metrics page is requested.
    const isRejected = statusError ? isConnectionRejected(statusError) : metricsError?.kind === 'refused';
    const isGone = !hasResponded(member) && isRejected;
    const exits = isGone ? addExit(episode, sample.at) : episode.exits;
    const failedStarts = isGone ? detectFailedStarts(sample, member, { ...episode, exits }) : [];
    update(episode, {
      exits: failedStarts.length === 0 ? exits : [...exits, ...failedStarts].slice(-maxExits),
      wasOutOfSight: episode.wasOutOfSight || (!isOnThisHost(member) && areOtherHostsSilent(sample)),
    });
  }

  return ({ sampleNumber, at, mono }, sample, member) => {
    // The time is copied, because a reference to the moment would keep its sample in memory.
    const time = { sampleNumber, at, mono };
    if (sample.lockProblem === undefined) lock = sample.reservation;
    trackAbsence(classifyAbsence(sample, member, hadStatus), time, member);
    const verdict = detectRestart(sampleNumber, sample, member);
    if (verdict) trackOutcome(verdict, time, member);
    const ongoing = findOngoing();
    if (ongoing) trackOngoing(ongoing, sample, member);
    if (hasResponded(member)) {
      firstSeenAt ??= at;
      lastSeenAt = at;
      version = getMemberVersion(member) ?? version;
    }
    hadStatus ||= member.status !== undefined;
    if (!ongoing && !isReconnecting(member)) wasLeader = claimsLeadership(member);
    return episodes;
  };
}

/** A member stays down until it is seen to serve. Returns undefined if `next` begins a new episode. */
function continueKind(kind: AbsenceKind, next: AbsenceKind): AbsenceKind | undefined {
  const rank = downKinds.indexOf(kind);
  const nextRank = downKinds.indexOf(next);
  if (rank >= 0 && nextRank >= 0) return nextRank > rank ? next : kind;
  return next === kind || (rank >= 0 && next === 'unobserved') ? kind : undefined;
}
