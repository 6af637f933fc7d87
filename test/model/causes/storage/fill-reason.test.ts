import { expect, test } from 'vitest';
import { makePage } from '../../../../lab/samples/samples.ts';
import { diagnose } from '../cases/local-diagnostics.ts';
import { planAll, simulateSamples } from '../views.ts';

test.each([
  ['was never compacted', -1, 1, /never compacted/, /Start etcd with --auto-compaction/],
  ['keeps its history too long', 10, 1, /keeps 8,990 revisions for 5 keys/, /shorter --auto-compaction-retention/],
  ['holds current keys', -1, 900, /largest sampled resource/, /owner of the \/a\/ keys delete/],
])('a full database says that it %s', (_, compacted, liveBytes, reason, advice) => {
  const series = {
    etcd_debugging_mvcc_compact_revision: compacted,
    etcd_debugging_mvcc_keys_total: 5,
    etcd_server_quota_backend_bytes: 1000,
  };
  const status = { revision: 9000n, dbSizeBytes: 1000, dbInUseBytes: 1000, errors: ['memberID:1 alarm:NOSPACE'] };
  const keyspace = { resource: '/a/', keys: 5, bytes: liveBytes, totalBytes: liveBytes, secrets: 0, inUseBytes: 1000 };
  const { why, steps } = diagnose(
    simulateSamples(
      4,
      planAll((at) => ({ status, page: makePage(at, series) })),
    ),
    () => ({ keyspace }),
  );
  expect(why).toMatch(reason);
  expect(steps).toMatch(advice);
});
