import { expect, test } from 'vitest';
import { makePage, sampleCluster } from '../../../../lab/samples/samples.ts';
import { listFindingsFor } from '../check-findings.ts';

const formatFindings = (check: 'large-quota' | 'many-watchers', family: string, value: number) =>
  listFindingsFor(check, [sampleCluster(0, { b: { page: makePage(0, { [family]: value }) } })]).map(
    ({ severity, subjectName, text }) => `${severity} ${subjectName}: ${text}`,
  );

test('reports a quota above 8 GiB, but not exactly 8 GiB or no quota', () => {
  const quota = (bytes: number) => formatFindings('large-quota', 'etcd_server_quota_backend_bytes', bytes);
  expect(quota(16 * 2 ** 30)).toEqual(['info b: quota is 16G; etcd recommends at most 8.0G']);
  expect([quota(8 * 2 ** 30), quota(-1)]).toEqual([[], []]);
});

test('reports watchers before they reach 50,000', () => {
  const watchers = (count: number) => formatFindings('many-watchers', 'etcd_debugging_mvcc_watcher_total', count);
  expect(watchers(41_200)).toEqual(['info b: 41,200 watchers; about 50,000 are known to work well']);
  expect(watchers(39_999)).toEqual([]);
});
