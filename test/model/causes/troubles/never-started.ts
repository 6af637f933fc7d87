import type { ClusterSample } from '../../../../src/model/sample/sample.ts';

export const neverStarted: readonly (readonly ClusterSample[])[] = [];
