import type { ClusterSample } from '../../../../src/model/sample/sample.ts';

export const memberStarting: readonly (readonly ClusterSample[])[] = [];
