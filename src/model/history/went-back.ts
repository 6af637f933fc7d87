import { isLearner, unstarted } from '../sample/access.ts';
import { labelAmong } from '../sample/labels.ts';
import { reportedLeader } from '../sample/reported-leader.ts';
import type { ClusterSample, MemberSample, StatusSample } from '../sample/sample.ts';
import { total } from '../sample/series-index.ts';

/** What a cluster holds, as its leader tells it. */
export type Held = {
  /** Wall ms. */
  readonly at: number;
  readonly clusterId: string | undefined;
  readonly revision: bigint;
  readonly keys: number | undefined;
  readonly voters: readonly { readonly id: string; readonly label: string }[];
};

/**
 * A cluster that holds less than it did. `revision`: it is lower. `keys`: the log has begun anew with a higher revision and other keys, as after a
 * restore with --bump-revision. `voters`: most of them have left at once. `deleted`: most keys have.
 */
export type WentBack = {
  readonly what: 'revision' | 'keys' | 'voters' | 'deleted';
  readonly before: Held;
  readonly after: Held;
};

/** Whether the clients were restarted cannot be seen from here: it is told for this long. */
export const toldSeconds = 600;
/** In a cluster with fewer keys, half of them come and go all day. */
const leastKeys = 20;

/** The last sample in which a leader has answered. */
type Known = { readonly held: Held; readonly sample: ClusterSample; readonly leader: Answering };
type Answering = MemberSample & { readonly status: StatusSample };

/** Takes the samples one after the other, and tells what went back lately; the same object while it is the same. */
export function createWentBackWatch(): (sample: ClusterSample) => WentBack | undefined {
  let last: Known | undefined;
  let fewestKeys = Number.POSITIVE_INFINITY;
  let told: WentBack | undefined;
  let startedAt = Number.NEGATIVE_INFINITY;
  return (sample) => {
    if (told && sample.at - told.after.at > toldSeconds * 1000) told = undefined;
    const now = knownOf(sample);
    if (now === undefined) return told;
    if (last === undefined || !isSamePlace(last, now)) {
      told = undefined;
      fewestKeys = Number.POSITIVE_INFINITY;
    } else if (told && isMended(told, last, now)) told = undefined;
    else {
      if (isAnotherProcess(last, now)) startedAt = sample.at;
      const what =
        whatWentBack(last, now) ||
        (sample.at - startedAt <= lateListMs && haveMostLeft(last.held, now.held) && 'voters') ||
        (told === undefined && areMostGone(fewestKeys, last, now) && 'deleted');
      // Data that went back matters more than who left with it.
      if (what && !(what === 'voters' && told?.what === 'revision'))
        told = { what, before: last.held, after: now.held };
    }
    last = now;
    fewestKeys = Math.min(fewestKeys, now.held.keys ?? fewestKeys);
    return told;
  };
}

function knownOf(sample: ClusterSample): Known | undefined {
  const reported = reportedLeader(sample);
  const leader = reported.state === 'leader' ? sample.members.find(({ id }) => id === reported.id) : undefined;
  if (!isAnswering(leader)) return undefined;
  const held = {
    at: sample.at,
    clusterId: sample.clusterId,
    revision: leader.status.revision,
    keys: leader.metrics?.relay ? undefined : leader.metrics && total(leader.metrics.set, keysFamily),
    voters: sample.members.flatMap((one) =>
      isLearner(one) || unstarted(one) ? [] : { id: one.id, label: labelAmong(sample.members, one) },
    ),
  };
  return { held, sample, leader };
}

const keysFamily = 'etcd_debugging_mvcc_keys_total';

const isAnswering = (member: MemberSample | undefined): member is Answering => member?.status !== undefined;

/** A restore gives the cluster a new id, and leaves its members where they were. */
const isSamePlace = (last: Known, { held, leader }: Known): boolean =>
  last.held.clusterId === held.clusterId ||
  last.sample.members.some(({ peerUrls }) => peerUrls.some((url) => leader.peerUrls.includes(url)));

function whatWentBack(last: Known, now: Known): WentBack['what'] | undefined {
  if (!isAnotherProcess(last, now)) return undefined;
  const { revision, raftIndex, appliedIndex } = now.leader.status;
  // An entry that is not applied yet brings one revision at most.
  if (revision + raftIndex - appliedIndex < last.held.revision && !hasNeverHadMore(last, now)) return 'revision';
  const isNewLog = raftIndex < last.leader.status.raftIndex && !hasNeverHadMore(last, now);
  return isNewLog && (now.held.keys ?? Number.NaN) < (last.held.keys ?? Number.NaN) ? 'keys' : undefined;
}

/** The member list may come some samples after the first answer of a process. */
const lateListMs = 10_000;

/** Members are removed one by one, and by a majority. */
function haveMostLeft(before: Held, after: Held): boolean {
  const left = before.voters.filter(({ id }) => after.voters.some((one) => one.id === id));
  return after.voters.length < before.voters.length && 2 * left.length < before.voters.length;
}

/** No process forgets what it had. Its connection ends with it; recordings of the first releases do not tell of that. */
function isAnotherProcess({ sample }: Known, { leader }: Known): boolean {
  const before = sample.members.find(({ id }) => id === leader.id)?.status;
  return before?.connectedMono === undefined || before.connectedMono !== leader.status.connectedMono;
}

/** A leader that is cut off does not know at once that another one has gone on. */
function hasNeverHadMore({ sample }: Known, { leader }: Known): boolean {
  const before = sample.members.find(({ id }) => id === leader.id)?.status;
  return (
    before !== undefined && before.revision <= leader.status.revision && before.raftIndex <= leader.status.raftIndex
  );
}

/** Who deletes what he has written while we looked, as a benchmark does, takes nothing that was there. */
const areMostGone = (fewest: number, last: Known, { held: { keys = Number.NaN } }: Known): boolean =>
  fewest >= leastKeys && keys < Math.min(fewest, last.held.keys ?? 0) / 2;

function isMended({ what, before }: WentBack, last: Known, now: Known): boolean {
  if (what === 'voters') return now.held.voters.length >= before.voters.length;
  if (what !== 'revision') return (now.held.keys ?? Number.NaN) >= (before.keys ?? Number.NaN);
  // Writes that pass the old revision mend nothing: a client that had it misses them.
  return last.held.revision < before.revision && now.held.revision >= before.revision && isAnotherProcess(last, now);
}
