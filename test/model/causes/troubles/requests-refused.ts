import type { ClusterSample } from '../../../../src/model/sample/sample.ts';

export const requestsRefused: readonly (readonly ClusterSample[])[] = [];
