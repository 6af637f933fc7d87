import type { ClusterSample } from '../../../../src/model/sample/sample.ts';
import { makePage } from '../../samples.ts';
import { simulateSamples } from '../views.ts';

export const learnerNotPromoted: readonly (readonly ClusterSample[])[] = [
  simulateSamples(4, (at) => ({ d: { learner: true, page: makePage(at) } })),
];
