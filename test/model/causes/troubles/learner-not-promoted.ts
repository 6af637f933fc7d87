import type { ClusterSample } from '../../../../src/model/sample/sample.ts';
import { pageAfter } from '../../samples.ts';
import { samplesUntil } from '../views.ts';

export const learnerNotPromoted: readonly (readonly ClusterSample[])[] = [
  samplesUntil(4, (at) => ({ d: { learner: true, page: pageAfter(at) } })),
];
