import { expect, onTestFinished, test, vi } from 'vitest';
import { EtcdError } from '../../../src/etcd/transport/etcd-error.ts';
import { planDefragmentation } from '../../../src/model/actions/defrag.ts';
import { defragAll, failWithTimeout, finish, runAction, sleep, startAction, startFakeCluster } from './fake-cluster.ts';

const defragInPlace: typeof defragAll = (view) =>
  planDefragmentation(view, { compaction: false, moveLeader: false, isWholeCluster: true });

test('two actions that start at the same moment run one after the other', async () => {
  const cluster = startFakeCluster();
  // Both actions read the key before either writes it.
  cluster.hooks.grantLease = () => sleep(1);
  const results = await finish(Promise.all([startAction(defragInPlace), startAction(defragInPlace)]));
  expect(results).toMatchObject([{ status: 'done' }, { status: 'done' }]);
  expect(cluster.changes).toEqual([...'bcabca'].map((name) => `defragment ${name}`));
});

test('an action gives up when the lock is held for too long, and leaves the lock alone', async () => {
  const cluster = startFakeCluster();
  cluster.pollSeconds = 300;
  cluster.lock.giveToOther(7200);
  expect(await runAction(defragAll)).toMatchObject({ status: 'stopped' });
  expect([cluster.changes, cluster.lock.holder()?.by]).toEqual([[], 'other']);
});

test('a plan that starts with a compaction waits for the lock too', async () => {
  const cluster = startFakeCluster();
  cluster.pollSeconds = 300;
  cluster.lock.giveToOther(7200);
  await runAction((view) => planDefragmentation(view, { compaction: true, moveLeader: false, isWholeCluster: true }));
  expect(cluster.changes).toEqual([]);
});

test('without a writable lock, a random delay lets an action see another that started first', async () => {
  const cluster = startFakeCluster();
  const random = vi.spyOn(Math, 'random').mockReturnValue(0.99);
  onTestFinished(() => random.mockRestore());
  cluster.hooks.grantLease = () => {
    cluster.after(7, () => cluster.set({ c: 'defragmenting' }));
    throw new EtcdError('rpc', 'etcdserver: mvcc: database space exceeded');
  };
  expect(await runAction(defragInPlace)).toMatchObject({ status: 'stopped' });
  expect(cluster.changes).toEqual([]);
});

test('the lock is renewed during a long step, by a follower when the leader is unreachable', async () => {
  const cluster = startFakeCluster();
  const holders: (string | undefined)[] = [];
  cluster.hooks.renewLease = (member) => member === 'a' && failWithTimeout();
  cluster.hooks.defragment = async (member) => {
    if (member === 'b') await sleep(150);
    holders.push(cluster.lock.holder()?.action);
  };
  await runAction(defragInPlace);
  expect(holders).toEqual(['defrag', 'defrag', 'defrag']);
});

test('the lock outlasts the defragmentation of a large leader, which renews no lease meanwhile', async () => {
  const large = () => ({ status: { dbSizeBytes: 2_000_000_000, dbInUseBytes: 1_500_000_000 } });
  const cluster = startFakeCluster({ a: large });
  let holder: string | undefined;
  cluster.hooks.defragment = async (member) => {
    if (member !== 'a') return;
    cluster.hooks.renewLease = failWithTimeout;
    await sleep(80);
    holder = cluster.lock.holder()?.action;
  };
  await runAction(defragInPlace);
  expect(holder).toBe('defrag');
});

test('an expired lock is reacquired before the next member', async () => {
  const cluster = startFakeCluster();
  const holders: (string | undefined)[] = [];
  cluster.hooks.defragment = () => {
    holders.push(cluster.lock.holder()?.action);
    cluster.lock.expire();
  };
  expect(await runAction(defragInPlace)).toMatchObject({ status: 'done' });
  expect(holders).toEqual(['defrag', 'defrag', 'defrag']);
});

test('an action stops when another has taken its expired lock, and leaves that lock alone', async () => {
  const cluster = startFakeCluster();
  cluster.hooks.defragment = () => {
    cluster.lock.expire();
    cluster.lock.giveToOther(600);
  };
  expect(await runAction(defragAll)).toMatchObject({ status: 'stopped' });
  expect([cluster.changes, cluster.lock.holder()?.by]).toEqual([['defragment b'], 'other']);
});

test.each([
  ['getLinearizable', new EtcdError('timeout', 'no response within 5000 ms')],
  ['putIf', new EtcdError('rpc', 'etcdserver: too many concurrent requests')],
] as const)('nothing changes when the lock is unknown because %s fails', async (call, error) => {
  const cluster = startFakeCluster();
  cluster.hooks[call] = () => Promise.reject(error);
  expect(await runAction(defragAll)).toMatchObject({ status: 'stopped' });
  expect(cluster.changes).toEqual([]);
});

test.each(['defragmenting', 'hung'] as const)('an action waits for the lock while the leader is %s', async (state) => {
  const cluster = startFakeCluster();
  const onPlanned = () => {
    cluster.set({ a: state });
    cluster.hooks.getLinearizable = failWithTimeout;
    cluster.after(16, () => {
      cluster.set({ a: 'healthy' });
      cluster.hooks = {};
    });
  };
  expect(await runAction(defragInPlace, { onPlanned })).toMatchObject({ status: 'done' });
});

test('a run does not wait for its own lock when the write response is lost', async () => {
  const cluster = startFakeCluster();
  const { putIf } = cluster.lock.calls;
  let isFirst = true;
  cluster.lock.calls.putIf = (...args) => {
    const succeeded = putIf(...args);
    if (!isFirst) return succeeded;
    isFirst = false;
    return failWithTimeout();
  };
  expect(await runAction(defragInPlace)).toMatchObject({ status: 'done' });
  expect([isFirst, cluster.lock.holder()]).toEqual([false, undefined]);
});

test('a key without a lease is replaced if its member is gone, and reported otherwise', async () => {
  const cluster = startFakeCluster();
  cluster.lock.giveToOther(0, 'e');
  expect(await runAction(defragInPlace)).toMatchObject({ status: 'done' });
  cluster.pollSeconds = 300;
  cluster.lock.giveToOther(0);
  expect((await runAction(defragInPlace)).summary).toContain('etcdctl del etcdoc/reservation');
});
