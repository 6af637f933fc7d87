import type { ClusterSample } from '../../../../src/model/sample/sample.ts';

export const learnerNotPromoted: readonly (readonly ClusterSample[])[] = [];
