import { sum } from '../../util/math.ts';

/** The criteria for deciding which of several clusters the user intended. Unknown values are undefined. */
export type ClusterCandidate = {
  /** How many of the configured endpoints belong to the cluster. */
  readonly endpoints?: number | undefined;
  readonly voters?: number | undefined;
  readonly revision?: bigint | undefined;
};

/** Whether more criteria favor the first cluster than the second. */
export const isLikelier = (first: ClusterCandidate, second: ClusterCandidate): boolean =>
  sum(scoreCriteria(first, second)) > 0;

/** Whether some criterion favors the first cluster and none favors the second. */
export function isClearlyIntended(first: ClusterCandidate, second: ClusterCandidate): boolean {
  const scores = scoreCriteria(first, second);
  return scores.every((score) => score >= 0) && sum(scores) > 0;
}

/** `second` is the current cluster. Endpoints alone cannot decide, because a load balancer can reroute them. */
export const shouldSwitchCluster = (first: ClusterCandidate, second: ClusterCandidate): boolean =>
  isClearlyIntended(first, second) && isClearlyIntended({ ...first, endpoints: undefined }, second);

/** Revisions start at 1. */
export const isNeverWritten = ({ revision }: Pick<ClusterCandidate, 'revision'>): boolean => revision === 1n;

/** A cluster in use has many times the revision of one that was bootstrapped by mistake. */
const minRevisionFactor = 10n;

/** Scores each criterion: 1 favors the first cluster, -1 the second, and 0 is a tie or unknown. */
const scoreCriteria = (first: ClusterCandidate, second: ClusterCandidate): readonly number[] => [
  compareCounts(first.endpoints, second.endpoints),
  compareCounts(first.voters, second.voters),
  Number(hasMoreHistory(first, second)) - Number(hasMoreHistory(second, first)),
];

const compareCounts = (first: number | undefined, second: number | undefined): number =>
  first === undefined || second === undefined ? 0 : Math.sign(first - second);

function hasMoreHistory({ revision }: ClusterCandidate, other: ClusterCandidate): boolean {
  if (revision === undefined || other.revision === undefined) return false;
  return isNeverWritten(other) ? revision > other.revision : revision >= other.revision * minRevisionFactor;
}
