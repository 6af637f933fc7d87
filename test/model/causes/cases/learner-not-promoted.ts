import { makePage } from '../../../../lab/samples/samples.ts';
import type { ClusterSample } from '../../../../src/model/sample/sample.ts';
import { simulateSamples } from '../views.ts';

export const learnerNotPromoted: readonly (readonly ClusterSample[])[] = [
  simulateSamples(4, (at) => ({ d: { learner: true, page: makePage(at) } })),
];
