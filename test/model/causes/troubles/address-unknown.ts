import type { ClusterSample } from '../../../../src/model/sample/sample.ts';

export const addressUnknown: readonly (readonly ClusterSample[])[] = [];
