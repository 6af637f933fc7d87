import type { ClusterSample } from '../../../../src/model/sample/sample.ts';
import type { MemberPlan } from '../../samples.ts';
import { samplesUntil } from '../views.ts';

/** A voter that is in the member list but has never started. */
export const added: MemberPlan = { name: '', clientUrls: [], status: false, page: false, error: 'unstarted' };

export const neverStarted: readonly (readonly ClusterSample[])[] = [
  samplesUntil(4, () => ({ d: { ...added, learner: true } })),
  // Adding a second voter has cost a one-member cluster its quorum.
  samplesUntil(4, () => ({ a: { status: { leaderId: undefined } }, b: added, c: 'gone' })),
];
