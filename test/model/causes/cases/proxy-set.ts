import type { ClusterSample } from '../../../../src/model/sample/sample.ts';

export const proxySet: readonly (readonly ClusterSample[])[] = [];
