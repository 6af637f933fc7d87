import { expect, test } from 'vitest';
import { sampleCluster } from '../../../../lab/samples/samples.ts';
import { listFindingsFor } from '../check-findings.ts';

test('an endpoint of another cluster is rejected with a message', () => {
  const endpoints = [
    { endpoint: 'https://x:2379', error: { kind: 'cluster-mismatch', text: 'https://x:2379 belongs to cluster 5' } },
    { endpoint: 'https://y:2379', error: { kind: 'refused', text: 'no' } },
  ] as const;
  expect(listFindingsFor('cluster-mismatch', [sampleCluster(0, {}, { endpoints })])).toMatchObject([
    { subject: 'https://x:2379', severity: 'critical' },
  ]);
});
