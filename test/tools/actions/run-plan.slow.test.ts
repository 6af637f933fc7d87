import { statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { EtcdError } from '../../../src/etcd/transport/etcd-error.ts';
import { planDefragmentation } from '../../../src/model/actions/defrag.ts';
import { planDisarm } from '../../../src/model/actions/disarm.ts';
import { planCompaction, planMoveLeader, planSnapshot } from '../../../src/model/actions/single-step.ts';
import { guardedFs } from '../../../src/system/guarded-fs/guarded-fs.ts';
import type { MakePlan } from '../../../src/tools/actions/run-action.ts';
import { makeAlarmErrors } from '../../model/maintenance/member-states.ts';
import { defragAll, failWithTimeout, planFor, prepare, runAction, startFakeCluster } from './fake-cluster.ts';

describe('planning', () => {
  test('changes nothing and returns no run unless the user confirms', async () => {
    const cluster = startFakeCluster();
    const prepared = await prepare(defragAll);
    if (!('plan' in prepared)) throw new Error(prepared.reason);
    const ask = vi.fn(async () => false);
    expect(await prepared.confirm(ask)).toBeUndefined();
    expect(ask.mock.calls).toMatchObject([[{ confirm: { word: 'cdf8' } }]]);
    expect([cluster.changes, cluster.lock.holder()]).toEqual([[], undefined]);
  });

  test('waits out a short outage, and refuses during a long one', async () => {
    const cluster = startFakeCluster({ c: 'leaderless' });
    expect(await prepare(defragAll)).toMatchObject({ kind: 'refused' });
    cluster.after(3, () => cluster.set({ c: 'healthy' }));
    expect(await prepare(defragAll)).toHaveProperty('plan');
  });

  test('watches a voter that is a few entries behind until it is known to have stalled', async () => {
    startFakeCluster({ c: 'stalled' });
    expect(await prepare(defragAll)).toMatchObject({ kind: 'refused' });
  });
});

describe('a defragmentation', () => {
  test('does the followers first, then moves the leader, and releases the lock', async () => {
    const cluster = startFakeCluster({ d: 'learner' });
    expect(await runAction(defragAll)).toMatchObject({ status: 'done', remaining: [] });
    expect(cluster.changes).toEqual(['defragment b', 'defragment c', 'move-leader b', 'defragment a']);
    expect(cluster.lock.holder()).toBeUndefined();
  });

  test('stops before the next member when a voter has failed', async () => {
    const cluster = startFakeCluster();
    cluster.hooks.defragment = () => cluster.set({ a: 'defragmenting' });
    expect(await runAction(defragAll)).toMatchObject({ status: 'stopped', remaining: { length: 2 } });
    expect(cluster.changes).toEqual(['defragment b']);
  });

  test('writes nothing if a different cluster responds after the confirmation', async () => {
    const cluster = startFakeCluster();
    const write = vi.fn();
    cluster.hooks = { grantLease: write, commitNoop: write, defragment: write };
    const onPlanned = () => Object.assign(cluster, { clusterId: 'ffff000011112222' });
    expect(await runAction(defragAll, { onPlanned })).toMatchObject({ status: 'stopped' });
    expect(write).not.toHaveBeenCalled();
  });

  test('does not start when no write is committed', async () => {
    const cluster = startFakeCluster();
    cluster.hooks.commitNoop = failWithTimeout;
    expect(await runAction(defragAll)).toMatchObject({ status: 'stopped' });
    expect(cluster.changes).toEqual([]);
  });

  test.each([1, 2, 3, 4, 5, 6, 7, 8])('respects the lock if there is no leader for %i seconds', async (seconds) => {
    const cluster = startFakeCluster();
    const user = new AbortController();
    const onPlanned = () => {
      cluster.lock.giveToOther(1200, 'c');
      cluster.set({ a: 'leaderless', b: 'leaderless', c: 'leaderless' });
      cluster.after(seconds + 0.5, () => cluster.set({ a: 'healthy', b: 'healthy', c: 'healthy' }));
      cluster.after(30, () => user.abort());
    };
    await runAction(defragAll, { onPlanned, signal: user.signal });
    expect(cluster.changes).toEqual([]);
  });

  test('does not start if the lock cannot be read', async () => {
    const cluster = startFakeCluster();
    cluster.hooks.getLinearizable = () => Promise.reject(new EtcdError('auth', 'permission denied'));
    expect(await runAction(defragAll)).toMatchObject({ status: 'unknown' });
    expect(cluster.changes).toEqual([]);
  });

  test('does not start when a write through a follower fails', async () => {
    const cluster = startFakeCluster();
    cluster.hooks.commitNoop = (member) => member === 'c' && failWithTimeout();
    expect((await runAction(defragAll)).summary).toContain('a test write through c failed');
    expect(cluster.changes).toEqual([]);
  });

  test('touches no member if the local disk has no space for the copy', async () => {
    // Fake timers can pass the deadline of a real asynchronous call.
    const statfs = vi.spyOn(guardedFs, 'statfs').mockImplementation(async (path) => statfsSync(path));
    onTestFinished(() => statfs.mockRestore());
    const tooLarge = () => ({ status: { dbSizeBytes: 2e15, dbInUseBytes: 1e15 } });
    const cluster = startFakeCluster();
    const onPlanned = () => cluster.set({ a: tooLarge });
    const { outcomes } = await runAction(defragAll, { onPlanned, dataDir: tmpdir(), continueOnError: true });
    expect(outcomes).toMatchObject([{ status: 'stopped', text: expect.stringContaining('add at least') }]);
    expect(cluster.changes).toEqual([]);
  });

  test('does not start when a voter of an idle cluster stores no writes', async () => {
    const cluster = startFakeCluster({ c: 'stalled' });
    cluster.idleIndex = 1000n;
    expect(await runAction(defragAll)).toMatchObject({ status: 'stopped' });
    expect(cluster.changes).toEqual([]);
  });

  test.each([new EtcdError('rpc', 'no space left on device'), new EtcdError('auth', 'permission denied')])(
    'touches no other member after one failed with "$message", even with --continue-on-error',
    async (error) => {
      const cluster = startFakeCluster();
      cluster.hooks.defragment = (member) => member === 'b' && Promise.reject(error);
      expect(await runAction(defragAll, { continueOnError: true })).toMatchObject({ status: 'failed' });
      expect([cluster.changes, cluster.lock.holder()]).toEqual([[], undefined]);
    },
  );

  test.each([
    [true, ['defragment c', 'move-leader b', 'defragment a']],
    [false, []],
  ])('continues after a harmless failure only with --continue-on-error=%s', async (continueOnError, changes) => {
    const cluster = startFakeCluster();
    cluster.hooks.status = (member) => member === 'b' && failWithTimeout();
    expect(await runAction(defragAll, { continueOnError })).toMatchObject({ status: 'failed' });
    expect(cluster.changes).toEqual(changes);
  });

  test('aborts when access is denied, even with --continue-on-error', async () => {
    const cluster = startFakeCluster();
    cluster.hooks.status = (member) => member === 'b' && Promise.reject(new EtcdError('auth', 'permission denied'));
    expect(await runAction(defragAll, { continueOnError: true })).toMatchObject({ status: 'failed' });
    expect(cluster.changes).toEqual([]);
  });

  test('pauses between members for the requested time', async () => {
    const cluster = startFakeCluster();
    const startedAt: number[] = [];
    cluster.hooks.defragment = (member) => startedAt.push(cluster.now()) && member === 'c' && failWithTimeout();
    await runAction(defragAll, { pauseMs: 30_000 });
    const [first = 0, second = 0] = startedAt;
    expect(second - first).toBeGreaterThan(30);
  });

  test.each(['farBehind', 'leaderless'] as const)('waits while the defragmented member is %s', async (state) => {
    const cluster = startFakeCluster();
    cluster.pollSeconds = 4;
    cluster.hooks.defragment = (member) => {
      if (member !== 'b') return;
      cluster.set({ b: state });
      cluster.after(45, () => cluster.set({ b: 'healthy' }));
    };
    expect(await runAction(defragAll)).toMatchObject({ status: 'done' });
  });

  test('fails when the defragmented member does not catch up', async () => {
    const cluster = startFakeCluster();
    cluster.pollSeconds = 10;
    cluster.hooks.defragment = () => cluster.set({ b: 'farBehind' });
    const { outcomes } = await runAction(defragAll);
    expect(outcomes.map(({ status }) => status)).toEqual(['failed', 'stopped']);
    expect(cluster.changes).toEqual(['defragment b']);
  });

  test('does not defragment a leader that fails to transfer leadership', async () => {
    const cluster = startFakeCluster();
    cluster.hooks.moveLeader = failWithTimeout;
    expect(await runAction(defragAll)).toMatchObject({ status: 'failed' });
    expect(cluster.changes).toEqual(['defragment b', 'defragment c']);
  });

  test('fails when a member is down at the end', async () => {
    const cluster = startFakeCluster();
    cluster.hooks.defragment = (member) => member === 'a' && cluster.set({ c: 'down' });
    expect(await runAction(defragAll)).toMatchObject({ status: 'failed', remaining: [] });
  });

  test.each([
    ['commitNoop', []],
    ['defragment', ['defragment b']],
  ] as const)('starts no further step when it is cancelled during %s', async (call, changes) => {
    const cluster = startFakeCluster();
    const user = new AbortController();
    cluster.hooks[call] = () => user.abort();
    expect(await runAction(defragAll, { signal: user.signal })).toMatchObject({ status: 'cancelled' });
    expect([cluster.changes, cluster.lock.holder()]).toEqual([changes, undefined]);
  });

  test('skips a member that has become a learner', async () => {
    const cluster = startFakeCluster({ d: 'healthy' });
    const plan: MakePlan = (view) =>
      planDefragmentation(view, { compaction: false, moveLeader: false, isWholeCluster: true });
    expect(await runAction(plan, { onPlanned: () => cluster.set({ d: 'learner' }) })).toMatchObject({ status: 'done' });
    expect(cluster.changes).toEqual(['defragment b', 'defragment c', 'defragment a']);
  });
});

describe('a leadership transfer', () => {
  const moveToC = planFor('c', (member, view) => planMoveLeader(view, member));

  test('goes to the named member', async () => {
    const cluster = startFakeCluster();
    expect(await runAction(moveToC)).toMatchObject({ status: 'done' });
    expect(cluster.changes).toEqual(['move-leader c']);
  });

  test('stops waiting for the new leader when the user cancels', async () => {
    const abort = new AbortController();
    startFakeCluster().hooks.moveLeader = () => {
      abort.abort();
      failWithTimeout();
    };
    expect(await runAction(moveToC, { signal: abort.signal })).toMatchObject({ status: 'cancelled' });
  });

  test('is done when the leader changes shortly after the call has timed out', async () => {
    const cluster = startFakeCluster();
    cluster.hooks.moveLeader = () => {
      cluster.after(3, () => Object.assign(cluster, { leader: 'c', term: 3n }));
      failWithTimeout();
    };
    expect(await runAction(moveToC)).toMatchObject({ status: 'done' });
  });

  test('fails when another member wins the election', async () => {
    const cluster = startFakeCluster();
    cluster.hooks.moveLeader = () => {
      Object.assign(cluster, { leader: 'b', term: 3n });
      failWithTimeout();
    };
    expect(await runAction(moveToC)).toMatchObject({ outcomes: [{ status: 'failed' }] });
  });
});

describe('a compaction', () => {
  const compact: MakePlan = (view) => planCompaction(view, undefined);

  test.each([
    [undefined, 900],
    [500n, 500],
  ])('to revision %s calls every voter with revision %i', async (requested, revision) => {
    const cluster = startFakeCluster({ d: 'learner' });
    expect(await runAction((view) => planCompaction(view, requested))).toMatchObject({ status: 'done' });
    expect(cluster.changes).toEqual(['a', 'b', 'c'].map((name) => `compact ${name} ${revision}`));
  });

  test.each([
    ['a', 'failed'],
    ['b', 'done'],
  ])('succeeds on the first response: a timeout at %s is %s', async (name, status) => {
    startFakeCluster().hooks.compact = (member) => member === name && failWithTimeout();
    expect(await runAction(compact)).toMatchObject({ status });
  });
});

describe('disarming', () => {
  const disarmCorrupt: MakePlan = (view) => planDisarm(view, ['CORRUPT']);
  function startCorruptCluster() {
    const cluster = startFakeCluster();
    cluster.alarms = makeAlarmErrors('c', 'CORRUPT');
    return cluster;
  }

  test('clears CORRUPT when all voters have the same data', async () => {
    const cluster = startCorruptCluster();
    expect(await runAction(disarmCorrupt)).toMatchObject({ status: 'done' });
    expect(cluster.changes).toEqual(['disarm CORRUPT']);
  });

  test.each<[string, (cluster: ReturnType<typeof startFakeCluster>) => unknown]>([
    ['the data differs', (cluster) => Object.assign(cluster.hashes, { c: 2 })],
    [
      'a voter returns no hash',
      ({ hooks }) => Object.assign(hooks, { hashKv: (member: string) => member === 'c' && failWithTimeout() }),
    ],
    [
      'the member list has a voter that is not polled',
      (cluster) => Object.assign(cluster.hooks, { memberList: () => cluster.set({ d: 'healthy' }) }),
    ],
  ])('leaves CORRUPT on when %s', async (_, arrange) => {
    const cluster = startCorruptCluster();
    arrange(cluster);
    expect(await runAction(disarmCorrupt, { continueOnError: true })).toMatchObject({ status: 'failed' });
    expect(cluster.changes).toEqual([]);
  });

  test.each([
    ['disarm', ['failed']],
    ['put', ['done', 'failed']],
  ] as const)('fails when the %s call times out', async (call, steps) => {
    const cluster = startFakeCluster();
    cluster.alarms = makeAlarmErrors('c', 'NOSPACE');
    cluster.hooks[call] = failWithTimeout;
    const { outcomes } = await runAction((view) => planDisarm(view));
    expect(outcomes.map(({ status }) => status)).toEqual(steps);
  });
});

describe('a member that applies no entries', () => {
  const notServing = () =>
    ({
      status: { appliedIndex: 999n },
      linearizable: { at: Date.now(), error: { kind: 'timeout', text: '' } },
    }) as const;

  test.each([
    ['b', 'c'],
    ['a', 'b'],
  ])('is %s, so the leader moves to %s', async (name, successor) => {
    const cluster = startFakeCluster({ [name]: notServing });
    cluster.hooks.commitNoop = (member) => member === name && failWithTimeout();
    expect(await runAction((view) => planMoveLeader(view, undefined))).toMatchObject({
      status: 'done',
      state: expect.stringMatching(`^${successor} is the leader; ${name} `),
    });
  });

  test('is not the source of a snapshot, and stops a compaction', async () => {
    startFakeCluster({ b: notServing });
    expect(await prepare((view) => planSnapshot(view, 'file', false))).toMatchObject({
      plan: { title: 'take a snapshot of c' },
    });
    expect(await prepare((view) => planCompaction(view, undefined))).toMatchObject({ kind: 'refused' });
  });
});

describe('the state after an action', () => {
  test('names the leader', async () => {
    startFakeCluster();
    expect((await runAction((view) => planCompaction(view, undefined))).state).toBe('a is the leader; 3/3 members up');
  });

  test('fails a compaction during which a member died', async () => {
    const cluster = startFakeCluster();
    cluster.hooks.compact = (member) => {
      cluster.set({ c: 'down' });
      if (member === 'c') failWithTimeout();
    };
    expect(await runAction((view) => planCompaction(view, undefined))).toMatchObject({
      status: 'failed',
      summary: expect.stringMatching(/^c is unreachable; compacted .*; c did not confirm it/),
      state: 'a is the leader; c is unreachable',
    });
  });

  test('does not blame the old leader if a third member has won the election', async () => {
    const cluster = startFakeCluster();
    cluster.hooks.moveLeader = () => {
      Object.assign(cluster, { leader: 'b', term: 3n }).set({ c: 'down' });
      failWithTimeout();
    };
    expect(await runAction(planFor('c', (member, view) => planMoveLeader(view, member)))).toMatchObject({
      status: 'failed',
      summary: 'c did not become the leader',
      state: 'b is the leader; c is unreachable',
    });
  });
});
