import type { ClusterSample } from '../../../../src/model/sample/sample.ts';

export const leaseLeak: readonly (readonly ClusterSample[])[] = [];
