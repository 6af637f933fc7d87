import type { ClusterSample } from '../../../../src/model/sample/sample.ts';
import type { MemberPlan } from '../../samples.ts';
import { samplesUntil } from '../views.ts';

/** A voter that stands in the member list, and has never run. */
export const added: MemberPlan = { name: '', clientUrls: [], status: false, page: false, error: 'unstarted' };

export const neverStarted: readonly (readonly ClusterSample[])[] = [
  samplesUntil(4, () => ({ d: { ...added, learner: true } })),
  // With it the only voter has lost its quorum.
  samplesUntil(4, () => ({ a: { status: { leaderId: undefined } }, b: added, c: 'gone' })),
];
