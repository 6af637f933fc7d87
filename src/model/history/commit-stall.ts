import { timings } from '../core/timings.ts';
import { countPendingProposals, findLeaderSample, getAppliedIndex, getCommitIndex } from '../sample/raft-status.ts';
import type { ClusterSample, MemberSample, MetricsSample } from '../sample/sample.ts';
import { sumSeries } from '../sample/series-index.ts';
import { hasCommitted } from './quorum-proof.ts';
import { isDefragmenting } from './write-availability.ts';

/** What is known about one leader in one term. */
type Tenure = {
  readonly leaderId: string;
  readonly term: bigint | undefined;
  readonly fromMono: number;
  readonly followsElection: boolean;
  commitIndex: number;
  /** The lowest sum of pending and failed proposals. Only a new proposal raises that sum. */
  minProposals: number;
  wait?: Wait | undefined;
};

/** A period in which proposals have waited for a commit. `mono` is the time of a page, which samples can share. */
type Wait = { readonly at: number; readonly mono: number; readonly isStall: boolean };

/** Pages are not read at exactly the poll interval. */
const scrapeJitterMs = 100;

/**
 * Returns a function that takes samples in order and reports since when (wall ms) the leader has had proposals waiting
 * while no member's commit index advanced. Only a commit ends a stall, because writes still fail after the clients give
 * up.
 */
export function createCommitStallDetector(): (sample: ClusterSample) => number | undefined {
  let previous: ClusterSample | undefined;
  let tenure: Tenure | undefined;
  return (sample) => {
    if (tenure && previous && hasCommitted(previous, sample)) tenure.wait = undefined;
    previous = sample;
    const leader = findLeaderSample(sample);
    const commitIndex = leader && getCommitIndex(leader);
    // While the leader does not respond, the state of its proposals is unknown.
    if (leader !== undefined && commitIndex !== undefined) {
      tenure = continueTenure(tenure, leader, sample);
      if (commitIndex !== tenure.commitIndex) tenure.wait = undefined;
      tenure.commitIndex = commitIndex;
      if (leader.metrics && !tenure.wait?.isStall) tenure.wait = extendWait(tenure, leader, leader.metrics, sample);
    }
    return tenure?.wait?.isStall ? tenure.wait.at : undefined;
  };
}

function continueTenure(last: Tenure | undefined, { id, status }: MemberSample, { mono }: ClusterSample): Tenure {
  const term = status?.term;
  if (last?.leaderId === id && (last.term ?? term) === (term ?? last.term)) return last;
  const followsElection = last !== undefined;
  return {
    leaderId: id,
    term,
    fromMono: mono,
    followsElection,
    commitIndex: 0,
    minProposals: Number.POSITIVE_INFINITY,
  };
}

function extendWait(
  tenure: Tenure,
  leader: MemberSample,
  page: MetricsSample,
  sample: ClusterSample,
): Wait | undefined {
  const pending = countPendingProposals(leader) ?? 0;
  const proposals = pending + (sumSeries(page.set, 'etcd_server_proposals_failed_total') ?? 0);
  tenure.minProposals = Math.min(tenure.minProposals, proposals);
  // A proposal stays pending until it is applied.
  if (pending <= countUnappliedEntries(page) || isDefragmenting(leader)) return undefined;
  if (proposals === tenure.minProposals && canHaveLostProposals(tenure, leader, sample)) return undefined;
  const { at, mono } = tenure.wait ?? { at: sample.at, mono: page.mono };
  return { at, mono, isStall: page.mono - mono >= timings.stallSeconds * 1000 - scrapeJitterMs };
}

function countUnappliedEntries(metrics: MetricsSample): number {
  const committed = sumSeries(metrics.set, 'etcd_server_proposals_committed_total') ?? 0;
  return Math.max(0, committed - (getAppliedIndex({ metrics }) ?? committed));
}

/**
 * A proposal that was sent to a failed leader stays pending until it times out. That election can precede the first
 * sample, but it would not explain reads that wait too.
 */
function canHaveLostProposals(tenure: Tenure, leader: MemberSample, { at, mono }: ClusterSample): boolean {
  const { linearizable: read, isReadOverdue } = leader;
  const servesReads = read?.seconds !== undefined && !isReadOverdue && at - read.at < timings.failoverSeconds * 1000;
  return (tenure.followsElection || servesReads) && mono - tenure.fromMono < timings.failoverSeconds * 1000;
}
