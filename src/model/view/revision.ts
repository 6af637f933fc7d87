import type { Moment } from '../history/moment.ts';
import { measureRevisionRate } from '../history/rate-over-time.ts';
import { findHighestStatus } from '../sample/raft-status.ts';
import type { ClusterSample } from '../sample/sample.ts';

export const getMaxRevision = (sample: ClusterSample): bigint | undefined =>
  findHighestStatus(sample, 'revision')?.revision;

export const getMaxTerm = (sample: ClusterSample): bigint | undefined => findHighestStatus(sample, 'term')?.term;

/** Revisions per second over about ten seconds. Undefined without a second sample, and after a restore. */
export function measureClusterRevisionRate(moment: Moment): number | undefined {
  const growth = measureRevisionRate(moment, ({ sample }) => getMaxRevision(sample));
  return growth && growth.perSecond >= 0 ? growth.perSecond : undefined;
}
