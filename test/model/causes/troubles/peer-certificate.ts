import type { ClusterSample } from '../../../../src/model/sample/sample.ts';

export const peerCertificate: readonly (readonly ClusterSample[])[] = [];
