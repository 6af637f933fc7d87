import { describe, expect, test } from 'vitest';
import { makePage, sampleCluster } from '../../../../lab/samples/samples.ts';
import { listFindingsFor } from '../check-findings.ts';

test('defragmenting', () => {
  expect(
    listFindingsFor('defrag-in-flight', [
      sampleCluster(0, { c: { page: makePage(0, { etcd_disk_defrag_inflight: 1 }) } }),
    ]),
  ).toHaveLength(1);
  expect(
    listFindingsFor('defrag-in-flight', [
      sampleCluster(0, { c: { page: makePage(0, { etcd_disk_defrag_inflight: 0 }) } }),
    ]),
  ).toEqual([]);
});

describe('snapshot-in-flight', () => {
  test.each([
    ['etcd_network_snapshot_send_inflights_total{To="x"}', 'is sending a snapshot'],
    ['etcd_network_snapshot_receive_inflights_total{From="x"}', 'is receiving a snapshot'],
    ['etcd_server_snapshot_apply_in_progress_total', 'is installing a snapshot'],
  ])('%s', (family, text) => {
    const at = (count: number) => [sampleCluster(0, { c: { page: makePage(0, { [family]: count }) } })];
    expect(listFindingsFor('snapshot-in-flight', at(1))).toMatchObject([
      { severity: 'info', subjectName: 'c', text: expect.stringContaining(text) },
    ]);
    expect(listFindingsFor('snapshot-in-flight', at(0))).toEqual([]);
  });
});
