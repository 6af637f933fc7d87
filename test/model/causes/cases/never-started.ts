import type { MemberPlan } from '../../../../lab/samples/samples.ts';
import type { ClusterSample } from '../../../../src/model/sample/sample.ts';
import { simulateSamples } from '../views.ts';

/** A voter that is in the member list but has never started. */
export const unstartedMember: MemberPlan = { name: '', clientUrls: [], status: false, page: false, error: 'unstarted' };

export const neverStarted: readonly (readonly ClusterSample[])[] = [
  simulateSamples(4, () => ({ d: { ...unstartedMember, learner: true } })),
  // Adding a second voter has cost a one-member cluster its quorum.
  simulateSamples(4, () => ({ a: { status: { leaderId: undefined } }, b: unstartedMember, c: 'gone' })),
];
