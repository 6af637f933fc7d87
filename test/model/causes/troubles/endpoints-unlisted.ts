import type { ClusterSample } from '../../../../src/model/sample/sample.ts';

export const endpointsUnlisted: readonly (readonly ClusterSample[])[] = [];
