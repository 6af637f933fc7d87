import { expect, test } from 'vitest';
import { makePage } from '../../../lab/samples/samples.ts';
import { isPlan } from '../../../src/model/actions/plan.ts';
import { planRescue } from '../../../src/model/actions/rescue.ts';
import type { MakePlan } from '../../../src/tools/actions/run-action.ts';
import { makeAlarmErrors } from '../../model/maintenance/member-states.ts';
import { runAction, startFakeCluster } from './fake-cluster.ts';

const gibibyte = 2 ** 30;
const quota = 2 * gibibyte;

/** A member that is compacted to its latest revision, and reports its whole file as in use. */
const withFile =
  (bytes: number, quotaBytes = quota) =>
  (seconds: number) => ({
    status: { dbSizeBytes: bytes, dbInUseBytes: bytes, quotaBytes, revision: 900n },
    page: makePage(seconds, {
      etcd_server_quota_backend_bytes: quotaBytes,
      etcd_debugging_mvcc_compact_revision: 900,
      etcd_debugging_mvcc_keys_total: 5,
    }),
  });

/** Starts a cluster whose files fill the quota of `b`, and shrink to `liveBytes` when they are defragmented. */
function startFullCluster(liveBytes: number, quotaOfOthers = quota) {
  const other = withFile(quota, quotaOfOthers);
  const cluster = startFakeCluster({ a: other, b: withFile(quota), c: other });
  cluster.alarms = makeAlarmErrors('b', 'NOSPACE');
  cluster.hooks.defragment = (name) =>
    cluster.set({ [name]: withFile(liveBytes, name === 'b' ? quota : quotaOfOthers) });
  return cluster;
}

/** Leaves out the steps that need keys, which the fake cluster does not store. */
const rescue: MakePlan = (view) => {
  const plan = planRescue(view);
  if (!isPlan(plan)) return plan;
  return { ...plan, steps: plan.steps.filter(({ kind }) => kind === 'defragment' || kind === 'disarm') };
};

test.each([
  ['equal', quota],
  ['different', 4 * quota],
])('frees compacted revisions that etcd still counts as in use, with %s quotas', async (_, quotaOfOthers) => {
  const cluster = startFullCluster(quota / 10, quotaOfOthers);
  expect(await runAction(rescue)).toMatchObject({ status: 'done', remaining: [] });
  expect(cluster.alarms).toEqual([]);
});

test.each([
  ['delete unneeded keys', quota],
  [`restart b with --quota-backend-bytes=${4 * quota}`, 4 * quota],
])('stops after the first member that stays full, and advises: %s', async (remedy, quotaOfOthers) => {
  const cluster = startFullCluster(quota, quotaOfOthers);
  const { status, summary } = await runAction(rescue);
  expect(status).toBe('stopped');
  expect(summary).toContain(`b still fills its quota after the defragmentation: ${remedy}`);
  expect(summary).toContain('not done: the defragmentation of c, the defragmentation of a, disarming');
  expect(cluster.changes).toEqual(['defragment b']);
});

test('a second run skips the members that are finished', async () => {
  const cluster = startFullCluster(quota / 10);
  cluster.set({ b: withFile(quota / 10) });
  const { status, outcomes } = await runAction(rescue);
  expect(status).toBe('done');
  expect(outcomes[0]).toMatchObject({ status: 'skipped', text: expect.stringContaining('b has room') });
  expect(cluster.changes.filter((change) => change.startsWith('defragment'))).toEqual(['defragment c', 'defragment a']);
});
