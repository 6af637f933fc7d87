import type { ClusterSample } from '../../../../src/model/sample/sample.ts';

export const timeoutsDiffer: readonly (readonly ClusterSample[])[] = [];
