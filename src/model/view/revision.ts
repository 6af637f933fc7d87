import type { Moment } from '../history/moment.ts';
import { revisionGrowth } from '../history/rate-over-time.ts';
import { furthestStatus } from '../sample/furthest-status.ts';
import type { ClusterSample } from '../sample/sample.ts';

export const revisionOf = (sample: ClusterSample): bigint | undefined => furthestStatus(sample, 'revision')?.revision;

export const termOf = (sample: ClusterSample): bigint | undefined => furthestStatus(sample, 'term')?.term;

/** Revisions per second over about ten seconds. Undefined without a second sample, and after a restore. */
export function revisionPerSecond(moment: Moment): number | undefined {
  const growth = revisionGrowth(moment, ({ sample }) => revisionOf(sample));
  return growth && growth.perSecond >= 0 ? growth.perSecond : undefined;
}
