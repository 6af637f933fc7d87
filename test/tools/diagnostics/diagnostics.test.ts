import { setImmediate } from 'node:timers/promises';
import { describe, expect, test } from 'vitest';
import { countRoundTrips, makePage, toMemberId } from '../../../lab/samples/samples.ts';
import { makeHealthyView, makeLatestView } from '../../../lab/samples/views.ts';
import type { EtcdClient } from '../../../src/etcd/transport/grpc/etcd-client.ts';
import type { Levels } from '../../../src/model/metrics/registry/entry.ts';
import type { ClusterView } from '../../../src/model/view/view.ts';
import { defragPlanDiagnostic } from '../../../src/tools/diagnostics/defrag-plan.ts';
import { diagnostics } from '../../../src/tools/diagnostics/diagnostics.ts';
import { hashKvDiagnostic } from '../../../src/tools/diagnostics/hashkv.ts';
import { healthDiagnostic } from '../../../src/tools/diagnostics/health.ts';
import { networkDiagnostic } from '../../../src/tools/diagnostics/network.ts';
import { simulateView } from '../../model/causes/views.ts';
import { makeFakeContext, runToCompletion } from './fake-context.ts';
import { runWithConsent } from './run-with-consent.ts';

const view = makeHealthyView();
const withLearner = makeLatestView(() => ({ a: {}, b: {}, d: { learner: true } }));

describe('every diagnostic', () => {
  test.each(diagnostics)('$id yields one result even if a member never responds', async (diagnostic) => {
    const { result } = await runToCompletion(diagnostic, makeFakeContext(view, { b: { never: true } }));
    expect(result?.id).toBe(diagnostic.id);
  });

  test.each([healthDiagnostic, hashKvDiagnostic, networkDiagnostic])(
    '$id yields progress up to the number of members',
    async (diagnostic) => {
      const { progress } = await runToCompletion(diagnostic, makeFakeContext(view));
      expect(progress[0]).toMatchObject({ kind: 'progress', done: 0, total: 3 });
      expect(progress.at(-1)).toMatchObject({ done: 3, total: 3 });
    },
  );

  test.each([healthDiagnostic, hashKvDiagnostic, networkDiagnostic])(
    '$id yields no result when canceled',
    async (diagnostic) => {
      const context = { ...makeFakeContext(view, { a: { never: true } }), deadlineMs: 600_000 };
      const running = runToCompletion(diagnostic, context);
      context.cancel();
      expect((await running).result).toBeUndefined();
    },
  );

  test('returns JSON-serializable data', async () => {
    for (const diagnostic of diagnostics) {
      const { result } = await runToCompletion(diagnostic, makeFakeContext(view, { c: { error: 'refused' } }));
      expect(() => JSON.stringify(result)).not.toThrow();
    }
  });
});

test('does not query a member known only by its metrics page', async () => {
  const [only] = view.members;
  if (only === undefined) throw new Error('no member');
  const known = { ...only, sample: { ...only.sample, endpoint: 'http://10.0.0.11:2381/metrics' } };
  const { result } = await runWithConsent(healthDiagnostic, makeFakeContext({ ...view, members: [known] }));
  expect(result).toMatchObject({
    verdict: 'unknown',
    summary: 'all members are unreachable',
    notes: [`${only.label}: no response: only its metrics URL is known: pass its endpoint with --endpoints`],
  });
});

describe('health', () => {
  test('is ok when all members respond to both kinds of read', async () => {
    const { result } = await runToCompletion(healthDiagnostic, makeFakeContext(view));
    expect(result).toMatchObject({ verdict: 'ok', notes: [] });
    expect(result?.table?.rows).toHaveLength(3);
  });

  test('reports an alarm from Status and distinguishes quorum loss from a missing member', async () => {
    const { result } = await runToCompletion(
      healthDiagnostic,
      makeFakeContext(view, {
        a: { errors: [`memberID:${BigInt(`0x${toMemberId('b')}`)} alarm:NOSPACE `] },
        b: { linearizableError: 'no quorum' },
        c: { error: 'refused' },
      }),
    );
    expect(result?.verdict).toBe('critical');
    expect(result?.notes).toEqual([
      'a: reports alarm NOSPACE of b',
      'b: linearizable read failed: no quorum',
      'c: no response: refused',
    ]);
  });

  test('is unknown, with a reason, for a member that denies requests', async () => {
    const refused = makeFakeContext(view, { b: { locked: true } });
    expect((await runToCompletion(healthDiagnostic, refused)).result).toMatchObject({
      verdict: 'unknown',
      summary: 'b: health unknown, access denied',
      notes: ['b: access denied: user name is empty'],
    });
    const alsoSick = makeFakeContext(view, { b: { locked: true }, c: { linearizableError: 'no quorum' } });
    expect((await runToCompletion(healthDiagnostic, alsoSick)).result).toMatchObject({
      verdict: 'critical',
      summary: 'c: not healthy',
    });
  });

  test('sends no linearizable read to a learner', async () => {
    const { result } = await runToCompletion(
      healthDiagnostic,
      makeFakeContext(withLearner, { d: { linearizableError: 'not for learners' } }),
    );
    expect(result).toMatchObject({ verdict: 'ok', notes: ['d is a learner and serves only serializable reads.'] });
  });

  test('is unknown when no member responds', async () => {
    const silent = { never: true };
    const { result } = await runToCompletion(
      healthDiagnostic,
      makeFakeContext(view, { a: silent, b: silent, c: silent }),
    );
    expect(result?.verdict).toBe('unknown');
  });
});

describe('hashkv', () => {
  test('queries all members at the lowest revision', async () => {
    const context = makeFakeContext(view, { b: { revision: 97n } });
    const { result } = await runToCompletion(hashKvDiagnostic, context);
    expect(context.hashedRevisions).toEqual([97n, 97n, 97n]);
    expect(result).toMatchObject({ verdict: 'ok', summary: '3 members have the same hash at revision 97' });
  });

  test('asks one member at a time', async () => {
    const context = makeFakeContext(view);
    const steps: string[] = [];
    const hashKv: EtcdClient['hashKv'] = async (hashRevision) => {
      steps.push('start');
      await setImmediate();
      steps.push('end');
      return { hash: 7, hashRevision, compactRevision: 0n };
    };
    await runToCompletion(hashKvDiagnostic, { ...context, client: (id) => ({ ...context.client(id), hashKv }) });
    expect(steps).toEqual(['start', 'end', 'start', 'end', 'start', 'end']);
  });

  test('is critical when hashes differ', async () => {
    const { result } = await runToCompletion(hashKvDiagnostic, makeFakeContext(view, { c: { hash: 8 } }));
    expect(result).toMatchObject({
      verdict: 'critical',
      summary: 'members hold different data at revision 100: a, b vs c',
    });
  });

  test('does not compare hashes of different compactions', async () => {
    const { result } = await runToCompletion(
      hashKvDiagnostic,
      makeFakeContext(view, { c: { hash: 8, compactRevision: 50n } }),
    );
    expect(result).toMatchObject({ verdict: 'unknown', summary: 'hashes could not all be compared at revision 100' });
    expect(result?.notes.join()).toContain('compaction');
  });

  test('lists members that could not be compared and skips learners', async () => {
    const context = makeFakeContext(withLearner, { b: { never: true } });
    const { result } = await runToCompletion(hashKvDiagnostic, context);
    expect(result).toMatchObject({
      verdict: 'unknown',
      summary: '1 member returned a hash at revision 100; not compared: b',
    });
    expect(result?.notes).toContain('d is a learner, which rejects this request, and is skipped.');
    expect(context.hashedRevisions).toHaveLength(1);
  });

  test('is critical when hashes differ, even if another member was not compared', async () => {
    const context = makeFakeContext(view, { b: { hash: 8 }, c: { error: 'refused' } });
    expect((await runToCompletion(hashKvDiagnostic, context)).result?.verdict).toBe('critical');
  });

  test('is unknown without a revision', async () => {
    const down = { error: 'refused' };
    expect(
      (await runToCompletion(hashKvDiagnostic, makeFakeContext(view, { a: down, b: down, c: down }))).result?.verdict,
    ).toBe('unknown');
  });
});

describe.each([healthDiagnostic, hashKvDiagnostic, networkDiagnostic])('$id', (diagnostic) => {
  const run = async (cluster: ClusterView) => (await runToCompletion(diagnostic, makeFakeContext(cluster))).result;
  const hide = (cluster: ClusterView, name: string): ClusterView => {
    const statusError = { kind: 'address', text: 'private' } as const;
    const witness = { reason: 'private-port', traffic: 'heard', isRunning: true } as const;
    const members = cluster.members.map((member) =>
      member.label === name ? { ...member, sample: { ...member.sample, statusError, witness } } : member,
    );
    return { ...cluster, members };
  };

  test.each<[string, ClusterView, string]>([
    ['has a private port', hide(view, 'c'), 'not queried: c'],
    ['was not polled', { ...view, unpolled: [{ id: 'e', name: 'e', learner: false }] }, 'not queried: e'],
    ['is possibly not listed', { ...view, clusterId: undefined }, 'no voter returned the member list'],
  ])('is unknown if a voter %s', async (_, cluster, text) =>
    expect(await run(cluster)).toMatchObject({
      verdict: 'unknown',
      isIncomplete: true,
      summary: expect.stringContaining(text),
    }),
  );

  test('is OK with a learner', async () => expect((await run(withLearner))?.verdict).toBe('ok'));
});

describe('network', () => {
  /** Builds a view in which the RTT from a to b is `seconds`, with the given thresholds. */
  const rtt = (seconds: number, peerRttP99?: Levels) => {
    const to = `etcd_network_peer_round_trip_time_seconds{To="${toMemberId('b')}"}`;
    const page = (at: number) =>
      makePage(at, { [to]: { [seconds / 2]: 0, [seconds]: countRoundTrips(at), Infinity: 0 } });
    const thresholds = peerRttP99 && { metrics: { peerRttP99 } };
    return simulateView(20, (at) => ({ a: { page: page(at) } }), undefined, { thresholds });
  };

  test.each<[number, Levels | undefined, string]>([
    [0.001, undefined, 'ok'],
    // The link has always been this slow.
    [0.1, undefined, 'ok'],
    [0.1, { warning: 0.05 }, 'warning'],
    [0.4, undefined, 'critical'],
    [0.4, { warning: 1, critical: 2 }, 'ok'],
    [0.001, { warning: 0.0001 }, 'warning'],
  ])('rates a round trip of %d s with thresholds %j as %s', async (seconds, levels, verdict) => {
    const { result } = await runToCompletion(networkDiagnostic, makeFakeContext(rtt(seconds, levels)));
    expect(result?.verdict).toBe(verdict);
    expect(result?.summary).toContain('slowest link');
  });

  test('has a column per peer and a gap on the diagonal', async () => {
    const { result } = await runToCompletion(networkDiagnostic, makeFakeContext(rtt(0.001)));
    expect(result?.table?.columns.slice(5)).toEqual(['>a', '>b', '>c']);
    expect(result?.table?.rows[0]?.slice(5)).toEqual(['', '1 ms', '-']);
  });

  test('is not degraded when reads require authentication', async () => {
    const [a, b, c] = [{ readsLocked: true }, { readsLocked: true }, { readsLocked: true }];
    const { result } = await runToCompletion(networkDiagnostic, makeFakeContext(rtt(0.001), { a, b, c }));
    expect(result?.verdict).toBe('ok');
    expect(result?.table?.rows.map((row) => row[4])).toEqual(['-', '-', '-']);
  });

  test.each([
    ['one member denies access', { c: { locked: true } }],
    ['no link was measured', { a: { readsLocked: true }, b: { readsLocked: true }, c: { readsLocked: true } }],
  ])('is unknown if %s', async (_, members) => {
    const { result } = await runToCompletion(networkDiagnostic, makeFakeContext({ ...view, rtt: {} }, members));
    expect(result?.verdict).toBe('unknown');
  });

  test('is critical when a member does not respond', async () => {
    const { result } = await runToCompletion(networkDiagnostic, makeFakeContext(view, { c: { never: true } }));
    expect(result).toMatchObject({ verdict: 'critical', summary: 'c did not respond to every call' });
  });
});

test('defrag-plan sends no requests', async () => {
  const context = { ...makeFakeContext(view), client: () => expect.unreachable('a member was asked') };
  expect((await runToCompletion(defragPlanDiagnostic, context)).result?.verdict).toBe('ok');
});

test('the defragmentation plan labels its columns', async () => {
  const { result } = await runToCompletion(defragPlanDiagnostic, makeFakeContext(view));
  expect(result?.table?.columns).toEqual(['STEP', 'MEMBER', 'SIZE', 'IN USE', 'RECLAIMABLE', 'REASON']);
});
