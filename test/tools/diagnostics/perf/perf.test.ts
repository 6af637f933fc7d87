import { describe, expect, test } from 'vitest';
import {
  makeBreach,
  makeClusterView,
  makeDownMember,
  makeMemberView,
  makeReadings,
} from '../../../../lab/samples/views.ts';
import type { MetricId } from '../../../../src/model/metrics/registry.ts';
import type { ClusterView, MemberView } from '../../../../src/model/view/view.ts';
import { type LoadOutcome, runLoad } from '../../../../src/tools/diagnostics/perf/load.ts';
import { findLoadBlocker } from '../../../../src/tools/diagnostics/perf/perf.ts';
import { concludePerf, findBottleneck, type PerfEvidence } from '../../../../src/tools/diagnostics/perf/result.ts';

const mebi = 2 ** 20;
const withReadings = (given: Partial<Record<MetricId, number | undefined>>) => ({ readings: makeReadings(given) });
const makeThreeMemberView = (third: Partial<MemberView> = {}, view: Partial<ClusterView> = {}) =>
  makeClusterView([makeMemberView('a', { role: 'leader' }), makeMemberView('b'), makeMemberView('c', third)], view);
const alarm = { memberId: '1', memberName: 'c', type: 'NOSPACE' } as const;
const slow = makeMemberView('c', withReadings({ walFsyncP99: 0.9 }));

describe('refuses to run a load test', () => {
  test.each<[string, ClusterView, number, string | undefined]>([
    ['by nobody who is well', makeThreeMemberView(), mebi, undefined],
    ['while an alarm is active', makeThreeMemberView({ alarms: [alarm] }), mebi, 'alarm NOSPACE of c is active'],
    [
      'while a member is rebooting',
      makeClusterView([makeMemberView('a', { role: 'leader' }), makeMemberView('b'), makeDownMember('c')]),
      mebi,
      'c is unreachable',
    ],
    [
      'beyond 70% of the quota',
      makeThreeMemberView(withReadings({ dbSizeBytes: 5800 * mebi })),
      mebi,
      'uses 71% of its 8.0G quota',
    ],
    ['when it would go there', makeThreeMemberView(), 4000 * mebi, 'with 3.9G more, the database would use 75%'],
    [
      'when the quota is not known',
      makeClusterView([makeMemberView('a', { role: 'leader', ...withReadings({ quotaBytes: undefined }) })]),
      mebi,
      'the database quota is unknown',
    ],
    [
      'when something critical is found',
      makeThreeMemberView({}, { findings: [{ ...makeBreach(slow, 'walFsyncP99', 9).finding, severity: 'critical' }] }),
      mebi,
      'the cluster is not healthy: ',
    ],
  ])('%s', (_, view, bytes, why) => {
    if (why === undefined) expect(findLoadBlocker(view, bytes)).toBeUndefined();
    else expect(findLoadBlocker(view, bytes)).toContain(why);
  });
});

describe('the bottleneck is', () => {
  test.each<[string, Partial<Record<MetricId, number>>, number, string | undefined]>([
    ['the disk', { walFsyncP99: 0.05, backendCommitP99: 0.03 }, 0.1, 'the disk of c (p99 50 ms)'],
    ['the backend commits', { backendCommitP99: 0.2 }, 0.1, 'the backend commits of c (p99 200 ms)'],
    ['the network', { peerRttP99: 0.2, walFsyncP99: 0.011 }, 0.1, 'the peer network of c (p99 200 ms)'],
    ['possibly the CPU', { cpuCores: 3.4 }, 0.1, 'possibly the CPU of c (3.4 cores in use)'],
    ['its own host', { walFsyncP99: 0.05 }, 0.97, 'the host that runs etcdoc, which could not send faster'],
    ['not found', {}, 0.1, undefined],
  ])('%s', (_, given, cores, text) => {
    expect(findBottleneck(makeThreeMemberView(withReadings(given)), cores)?.text).toBe(text);
  });
});

describe('the verdict matches etcdctl check perf', () => {
  const makeOutcome = (count: number, seconds: number, slowest = 0.004): LoadOutcome => ({
    seconds: 10,
    latencies: new Float64Array(count).fill(seconds).fill(slowest, count - 1),
    errors: new Map(),
  });
  const conclude = (given: Partial<PerfEvidence>) =>
    concludePerf({
      size: 's',
      outcome: makeOutcome(1500, 0.002),
      before: makeThreeMemberView(),
      during: makeThreeMemberView(withReadings({ walFsyncP99: 0.05 })),
      clientCores: 0.1,
      stopReason: undefined,
      cleanupError: undefined,
      ...given,
    });

  test.each<[string, Partial<PerfEvidence>, string]>([
    ['all written in time', {}, 'PASS for load s: 150 of 150 writes/s, p50 2 ms, p99 2 ms'],
    ['a tenth less', { outcome: makeOutcome(1350, 0.002) }, 'throughput is too low'],
    ['one of 600 ms', { outcome: makeOutcome(1500, 0.002, 0.6) }, 'the slowest took 600 ms'],
    ['an error', { outcome: { ...makeOutcome(1500, 0.002), errors: new Map([['refused', 1]]) } }, '1 put failed'],
    ['an early end', { stopReason: 'c is unreachable' }, 'stopped early, c is unreachable'],
  ])('%s', (what, given, says) => {
    const { headline, level, steps } = conclude(given);
    expect(headline).toContain(says);
    expect(level).toBe(what === 'all written in time' ? 'ok' : 'critical');
    if (level === 'critical') expect(steps).toContain('The bottleneck was the disk of c (p99 50 ms).');
  });

  test('warns about leftover keys', () => {
    expect(conclude({ cleanupError: '3 keys are left' })).toMatchObject({
      level: 'warning',
      steps: expect.arrayContaining(['3 keys are left']),
    });
  });
});

test('a load test never exceeds its stated put count or concurrency', async () => {
  let [waiting, most, all] = [0, 0, 0];
  const put = async () => {
    all += 1;
    waiting += 1;
    most = Math.max(most, waiting);
    await new Promise((resolve) => setTimeout(resolve, 30));
    waiting -= 1;
    return 0.03;
  };
  const { latencies } = await runLoad({ perSecond: 500, clients: 4 }, 0.5, put, new AbortController().signal);
  expect(most).toBe(4);
  expect(all).toBeLessThanOrEqual(250);
  expect([...latencies]).toEqual(Array.from({ length: all }, () => 0.03));
});
