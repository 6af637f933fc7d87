import { describe, expect, test, vi } from 'vitest';
import { makePage, startTimeMs, toMemberId } from '../../../lab/samples/samples.ts';
import { EtcdError } from '../../../src/etcd/transport/etcd-error.ts';
import { planDrainReady, planRelease, planWaitForRestart } from '../../../src/model/actions/drain-ready.ts';
import { makePeersPage } from '../../model/causes/views.ts';
import { type Cluster, fiveMembers, makeAlarmErrors } from '../../model/maintenance/member-states.ts';
import {
  failWithTimeout,
  finish,
  planFor,
  prepare,
  runAction,
  sleep,
  startAction,
  startFakeCluster,
} from './fake-cluster.ts';

const planDrain = (name: string, timeoutSeconds = 60, isConfirmed = false) =>
  planFor(name, (member, view) => planDrainReady(view, member, timeoutSeconds, isConfirmed));

const withoutMetrics = () => ({ page: false as const });
const noMetrics: Cluster = { a: withoutMetrics, b: withoutMetrics, c: withoutMetrics };

const makeRestartedMember =
  (start: number): Cluster[string] =>
  (seconds) => ({ page: makePage(seconds - start, { process_start_time_seconds: startTimeMs / 1000 + start }) });

describe('drain-ready', () => {
  test('takes no hashes, which would block the clients', async () => {
    const cluster = startFakeCluster();
    cluster.hooks.hashKv = vi.fn();
    expect(await runAction(planDrain('b'))).toMatchObject({ status: 'done' });
    expect(cluster.hooks.hashKv).not.toHaveBeenCalled();
  });

  test("holds the member's lock for 20 minutes after approving the drain", async () => {
    const cluster = startFakeCluster();
    expect(await runAction(planDrain('b'))).toMatchObject({ status: 'done' });
    expect(cluster.changes).toEqual([]);
    await finish(sleep(19 * 60));
    expect(cluster.lock.holder()).toMatchObject({ memberId: toMemberId('b') });
    await finish(sleep(2 * 60));
    expect(cluster.lock.holder()).toBeUndefined();
  });

  test.each([
    ['different members', 'c', ['done', 'stopped']],
    ['the same member', 'b', ['done', 'done']],
  ])('two concurrent runs for %s', async (_, second, expected) => {
    const cluster = startFakeCluster();
    cluster.hooks.grantLease = () => sleep(1);
    const results = await finish(Promise.all(['b', second].map((name) => startAction(planDrain(name, 20)))));
    expect(results.map(({ status }) => status)).toEqual(expected);
    expect(cluster.lock.holder()).toMatchObject({ memberId: toMemberId('b') });
  });

  test('takes over the lock for another member only after that member has restarted', async () => {
    const cluster = startFakeCluster(fiveMembers);
    cluster.lock.giveToOther(1200, 'c');
    expect(await runAction(planDrain('b', 5))).toMatchObject({ status: 'stopped' });
    cluster.set({ c: makeRestartedMember(cluster.now()) });
    expect(await runAction(planDrain('b', 5))).toMatchObject({ status: 'done' });
    expect(cluster.lock.holder()).toMatchObject({ memberId: toMemberId('b') });
  });

  test('transfers leadership before approving the drain', async () => {
    const cluster = startFakeCluster({ b: 'fragmented' });
    expect(await runAction(planDrain('a'))).toMatchObject({ status: 'done' });
    expect(cluster.changes).toEqual(['move-leader c']);
    expect(cluster.lock.holder()).toMatchObject({ memberId: toMemberId('a') });
  });

  test('watches the other voters for a few seconds before it moves the leader', async () => {
    const cluster = startFakeCluster();
    const disconnect = () => cluster.set({ b: (seconds) => ({ page: makePeersPage(seconds, { c: 0 }) }) });
    const onPlanned = () => cluster.after(4, disconnect);
    expect(await runAction(planDrain('a', 15), { onPlanned })).toMatchObject({ outcomes: [{ status: 'failed' }] });
    expect(cluster.changes).toEqual([]);
  });

  test('does not approve a leader that fails to transfer leadership', async () => {
    const cluster = startFakeCluster();
    cluster.hooks.moveLeader = failWithTimeout;
    expect(await runAction(planDrain('a'))).toMatchObject({ status: 'failed' });
    expect(cluster.lock.holder()).toBeUndefined();
  });

  test('does not move the leader without a confirmation', async () => {
    const cluster = startFakeCluster();
    const onPlanned = () => Object.assign(cluster, { leader: 'b', term: 3n });
    expect(await runAction(planDrain('b'), { onPlanned })).toMatchObject({ outcomes: [{ status: 'failed' }] });
    expect(cluster.changes).toEqual([]);
  });

  test('moves the leader off a member that has become the leader while it waited', async () => {
    const cluster = startFakeCluster();
    const onPlanned = () => Object.assign(cluster, { leader: 'b', term: 3n });
    expect(await runAction(planDrain('b', 60, true), { onPlanned })).toMatchObject({ status: 'done' });
    expect([cluster.changes, cluster.lock.holder()?.memberId]).toEqual([['move-leader a'], toMemberId('b')]);
  });

  test.each<[string, (cluster: ReturnType<typeof startFakeCluster>) => unknown]>([
    ['a voter loses the leader', (cluster) => cluster.set({ c: 'leaderless' })],
    ['the write test fails', ({ hooks }) => Object.assign(hooks, { commitNoop: failWithTimeout })],
  ])('moves the leader back if %s after the transfer', async (_, breakLink) => {
    const cluster = startFakeCluster();
    cluster.hooks.moveLeader = (from) => from === 'a' && breakLink(cluster);
    const { status, summary } = await runAction(planDrain('a', 1800));
    expect([status, cluster.changes]).toEqual(['failed', ['move-leader b', 'move-leader a']]);
    expect(summary).toContain('the leader moved back to a');
    expect([cluster.now() < 120, cluster.lock.holder()]).toEqual([true, undefined]);
  });

  test('waits for a member that holds the lock and was down before the run started', async () => {
    const cluster = startFakeCluster({ c: 'down' });
    cluster.pollSeconds = 4;
    cluster.lock.giveToOther(1200, 'c');
    cluster.after(400, () => cluster.set({ c: makeRestartedMember(400) }));
    expect(await runAction(planDrain('b', 600))).toMatchObject({ status: 'done' });
    expect(cluster.now()).toBeGreaterThan(460);
  });

  test('sends the write test through each remaining voter, and needs all that the quorum needs', async () => {
    const cluster = startFakeCluster();
    const tested = new Set<string>();
    cluster.hooks.commitNoop = (member) => tested.add(member) && member === 'c' && failWithTimeout();
    const { status, summary } = await runAction(planDrain('b', 5));
    expect([status, [...tested]]).toEqual(['failed', ['a', 'c']]);
    expect(summary).toContain('a test write through c failed');
  });

  test('refuses if the write test takes long, unless the leader is about to be moved', async () => {
    const cluster = startFakeCluster();
    cluster.hooks.commitNoop = (member) => (member === 'c' || cluster.leader === 'a') && sleep(0.8);
    expect((await runAction(planDrain('b', 5))).summary).toContain('c took 800 ms for a test write');
    cluster.hooks.commitNoop = () => cluster.leader === 'a' && sleep(0.8);
    expect(await runAction(planDrain('a', 120, true))).toMatchObject({ status: 'done' });
  });

  test('needs the write test for an unreachable member too, because it can still be voting', async () => {
    const cluster = startFakeCluster({ b: 'down' });
    cluster.hooks.commitNoop = (member) => member === 'c' && failWithTimeout();
    expect(await runAction(planDrain('b', 5))).toMatchObject({ status: 'failed' });
  });

  test.each([
    ['with metrics', true, false],
    ['without metrics', false, false],
    ['whose nodes are all cordoned', true, true],
  ])('takes three callers %s one at a time', async (_, hasMetrics, isCordoned) => {
    const state =
      (start: number, cordoned: boolean): Cluster[string] =>
      (seconds) => ({
        page: hasMetrics && makePage(seconds - start, { process_start_time_seconds: startTimeMs / 1000 + start }),
        node: { cordoned: cordoned && seconds > 1, cordonedAt: startTimeMs },
      });
    const cluster = startFakeCluster(Object.fromEntries([...'abc'].map((name) => [name, state(-3600, isCordoned)])));
    cluster.pollSeconds = 2;
    const approvals: number[] = [];
    const reboot = async (name: string) => {
      const { status } = await startAction(planDrain(name, 1800, true));
      approvals.push(cluster.now());
      cluster.set({ [name]: 'down' });
      await sleep(20);
      cluster.startedAt[name] = cluster.now();
      cluster.set({ [name]: state(cluster.now(), false) });
      return status;
    };
    expect(await finish(Promise.all([...'abc'].map(reboot)))).toEqual(['done', 'done', 'done']);
    for (const [index, at] of approvals.slice(1).entries()) {
      expect(at - (approvals[index] ?? 0)).toBeGreaterThanOrEqual(80);
      expect(at - (approvals[index] ?? 0)).toBeLessThan(130);
    }
  });

  test('waits for a cordoned node that has no waiting run', async () => {
    startFakeCluster({ b: 'cordoned', c: 'cordoned' });
    expect((await runAction(planDrain('b', 20))).summary).toContain('c is cordoned');
  });

  test('waits until the other voters have run for a minute', async () => {
    const cluster = startFakeCluster({ c: makeRestartedMember(0) });
    cluster.pollSeconds = 4;
    expect(await runAction(planDrain('b', 120))).toMatchObject({ status: 'done' });
    expect(cluster.now()).toBeGreaterThan(60);
  });

  test.each(['a', 'b'])('times out for %s while another voter lags, and releases the lock', async (name) => {
    const cluster = startFakeCluster({ c: 'lagging' });
    cluster.pollSeconds = 3;
    expect(await runAction(planDrain(name, 20))).toMatchObject({ outcomes: [{ status: 'failed' }] });
    expect([cluster.changes, cluster.lock.holder()]).toEqual([[], undefined]);
  });

  test('fails before the timeout when waiting cannot help', async () => {
    const cluster = startFakeCluster();
    const onPlanned = () => Object.assign(cluster, { alarms: makeAlarmErrors('c', 'NOSPACE') });
    expect(await runAction(planDrain('b', 120), { onPlanned })).toMatchObject({ status: 'failed' });
    expect(cluster.now()).toBeLessThan(60);
  });

  test('has the same result whether evidence is missing from the start or goes missing later', async () => {
    const cluster = startFakeCluster();
    const onPlanned = () => cluster.set({ c: () => ({ status: false, error: 'address' }) });
    expect(await runAction(planDrain('b', 120), { onPlanned })).toMatchObject({ status: 'unknown' });
    expect(await prepare(planDrain('b', 120))).toMatchObject({ kind: 'unknown' });
  });

  test('waits out an alarm that clears within a few seconds', async () => {
    const cluster = startFakeCluster();
    const onPlanned = () => Object.assign(cluster, { alarms: makeAlarmErrors('c', 'NOSPACE') });
    cluster.after(14, () => Object.assign(cluster, { alarms: [] }));
    expect(await runAction(planDrain('b'), { onPlanned })).toMatchObject({ status: 'done' });
  });

  test('releases the lock when it is cancelled', async () => {
    const cluster = startFakeCluster({ c: 'lagging' });
    const user = new AbortController();
    cluster.after(10, () => user.abort());
    expect(await runAction(planDrain('b'), { signal: user.signal })).toMatchObject({ status: 'cancelled' });
    expect(cluster.now()).toBeLessThan(30);
    expect(cluster.lock.holder()).toBeUndefined();
  });

  test.each([
    ['healthy', 'done'],
    ['stalled', 'failed'],
  ] as const)('writes to an idle cluster to find out that a voter is %s', async (state, status) => {
    startFakeCluster({ c: state }).idleIndex = 1000n;
    expect(await runAction(planDrain('b', 10))).toMatchObject({ status });
  });

  test('writes to an idle cluster again after a long wait', async () => {
    const cluster = startFakeCluster({ c: makeRestartedMember(0) });
    const writtenAt: number[] = [];
    Object.assign(cluster, { idleIndex: 1000n, pollSeconds: 3 });
    cluster.hooks.commitNoop = () => writtenAt.push(cluster.now());
    // Two early entries are enough for an approval until they are a minute old.
    cluster.after(25, () => Object.assign(cluster, { idleIndex: 1010n }));
    expect(await runAction(planDrain('b', 120))).toMatchObject({ status: 'done' });
    expect(writtenAt.filter((seconds) => seconds >= 60)).toHaveLength(4);
  });
});

const planWaitForB = (timeoutSeconds: number) =>
  planFor('b', (member, view) => planWaitForRestart(view, member, timeoutSeconds));

test.each([
  [false, /gave up after 5m00s: b has not gone down yet; pass --timeout/],
  [true, /timed out after 5m20s: b has not gone down yet/],
])('--wait for a member that stays up says why it ended (explicit timeout: %s)', async (isExplicit, reason) => {
  startFakeCluster();
  const plan = planFor('b', (member, view) => planWaitForRestart(view, member, 320, undefined, isExplicit));
  expect((await runAction(plan)).summary).toMatch(reason);
});

describe('the lock for an approved drain', () => {
  const abortAfter = (seconds: number) => {
    const user = new AbortController();
    setTimeout(() => user.abort(), seconds * 1000);
    return { signal: user.signal };
  };

  test.each([
    ['--wait that times out', () => runAction(planWaitForB(5))],
    ['--wait that is interrupted', () => runAction(planWaitForB(60), abortAfter(8))],
    ['a second run that times out', () => runAction(planDrain('b', 5))],
    ['a second run that is interrupted', () => runAction(planDrain('b'), abortAfter(8))],
  ])('survives %s', async (_, run) => {
    const cluster = startFakeCluster();
    await runAction(planDrain('b'));
    const prepared = cluster.lock.holder();
    expect(prepared).toMatchObject({ memberId: toMemberId('b'), phase: 'prepared' });
    cluster.set({ c: 'lagging' });
    expect((await run()).status).not.toBe('done');
    expect(cluster.lock.holder()).toEqual(prepared);
  });

  test('is not released by a restart before the approval', async () => {
    const cluster = startFakeCluster({ ...fiveMembers, c: 'lagging', d: 'lagging' });
    cluster.after(10, () => cluster.set({ b: makeRestartedMember(10) }));
    cluster.after(20, () => cluster.set({ c: 'healthy', d: 'healthy' }));
    expect(await runAction(planDrain('b'))).toMatchObject({ status: 'done' });
    expect(await runAction(planDrain('c', 5))).toMatchObject({ status: 'stopped' });
  });

  test.each(['getLinearizable', 'grantLease', 'putIf'] as const)(
    'the result is unknown if %s is denied',
    async (call) => {
      startFakeCluster().hooks[call] = () => {
        throw new EtcdError('auth', 'etcdserver: permission denied', { grpcCode: 7, code: 'permission-denied' });
      };
      const { status, summary } = await runAction(planDrain('b'));
      expect([status, summary]).toEqual([
        'unknown',
        expect.stringContaining('readwrite permission on etcdoc/reservation'),
      ]);
    },
  );

  test('the drain is not approved if the final lock write fails', async () => {
    const cluster = startFakeCluster();
    cluster.hooks.commitNoop = () => Object.assign(cluster.hooks, { putIf: failWithTimeout });
    expect(await runAction(planDrain('b', 10))).toMatchObject({ status: 'failed' });
  });

  test('the drain is not approved if another run takes the lock during the write probe', async () => {
    const cluster = startFakeCluster();
    cluster.hooks.commitNoop = () => cluster.lock.giveToOther(1200, 'c');
    expect((await runAction(planDrain('b', 10))).status).not.toBe('done');
    expect(cluster.lock.holder()?.memberId).toBe(toMemberId('c'));
  });
});

describe('waiting for a member to come back', () => {
  test('holds the lock until the member has restarted and caught up', async () => {
    const cluster = startFakeCluster();
    const restarted = (seconds: number) =>
      makePage(seconds - 12, { process_start_time_seconds: startTimeMs / 1000 + 12 });
    const whileCatchingUp = vi.fn(() => cluster.lock.holder()?.memberId);
    cluster.after(8, () => cluster.set({ b: 'down' }));
    cluster.after(12, () =>
      cluster.set({ b: (seconds) => ({ page: restarted(seconds), status: { appliedIndex: 1n } }) }),
    );
    cluster.after(20, whileCatchingUp);
    cluster.after(20, () => cluster.set({ b: makeRestartedMember(12) }));
    expect(await runAction(planWaitForB(60))).toMatchObject({ status: 'done' });
    expect(whileCatchingUp).toHaveReturnedWith(toMemberId('b'));
    expect(cluster.lock.holder()).toBeUndefined();
  });

  test.each([
    ['never goes down', 'healthy', 3600],
    ['stays down', 'down', 400],
  ] as const)('fails when the member %s', async (_, state, timeoutSeconds) => {
    const cluster = startFakeCluster({ b: state });
    cluster.pollSeconds = 60;
    expect(await runAction(planWaitForB(timeoutSeconds))).toMatchObject({ status: 'failed' });
    expect(cluster.now()).toBeLessThan(1200);
  });

  test.each(['hung', 'down'] as const)('keeps the lock if a member without metrics was only %s', async (state) => {
    const cluster = startFakeCluster(noMetrics);
    cluster.pollSeconds = 4;
    await runAction(planDrain('b', 120));
    cluster.after(20, () => cluster.set({ b: state }));
    cluster.after(50, () => cluster.set(noMetrics));
    expect((await runAction(planWaitForB(90))).summary).toContain('nothing shows that it restarted');
    expect(cluster.lock.holder()).toMatchObject({ memberId: toMemberId('b'), phase: 'prepared' });
  });

  test('sees a restart without metrics, even if it finished before the wait', async () => {
    const cluster = startFakeCluster(noMetrics);
    cluster.pollSeconds = 4;
    await runAction(planDrain('b', 120));
    cluster.startedAt.b = cluster.now();
    await finish(sleep(120));
    expect(await runAction(planWaitForB(60))).toMatchObject({ status: 'done' });
    expect(cluster.lock.holder()).toBeUndefined();
  });

  test('does not wait for the lock of another action, and leaves it alone', async () => {
    const cluster = startFakeCluster();
    cluster.lock.giveToOther(600);
    cluster.after(8, () => cluster.set({ b: makeRestartedMember(8) }));
    expect(await runAction(planWaitForB(60))).toMatchObject({ status: 'done' });
    expect(cluster.lock.holder()?.by).toBe('other');
  });
});

test("--release releases only the named member's lock", async () => {
  const cluster = startFakeCluster();
  cluster.lock.giveToOther(1200, 'c');
  await runAction(planFor('b', planRelease));
  expect(cluster.lock.holder()).toBeDefined();
  await runAction(planFor('c', planRelease));
  expect(cluster.lock.holder()).toBeUndefined();
});
