import { describe, expect, test } from 'vitest';
import { makePage, sampleCluster, startTimeMs, toMemberId } from '../../../../lab/samples/samples.ts';
import { formatStep } from '../../../../src/model/core/step.ts';
import type { ClusterSample } from '../../../../src/model/sample/sample.ts';
import { getDiagnosis } from '../../../../src/model/summary/diagnosis.ts';
import { getStaleRenewalTime, makeIdleMember, minute, withLeases } from '../../causes/cases/stale-leases.ts';
import { type MemberPlans, makeView, planAll, simulateSamples } from '../../causes/views.ts';

const makeStartTime = (seconds: number) => ({ process_start_time_seconds: startTimeMs / 1000 + seconds });

const isStale = (samples: readonly ClusterSample[]) =>
  makeView(samples).findings.some(({ check }) => check === 'leases-stale');

describe('leases that are not renewed', () => {
  const busy = planAll((at) => ({ page: makePage(at), status: { revision: BigInt(900 + at) } }));

  test('take the headline of a single check', () => {
    const view = makeView(withLeases(simulateSamples(4, planAll(makeIdleMember)), getStaleRenewalTime), {
      distribution: 'kubeadm',
    });
    const { badge, headline, effect, why, do: steps } = getDiagnosis(view);
    expect([badge.label, headline]).toEqual(['UNHEALTHY', expect.stringMatching(/^Kubernetes has stopped writing/)]);
    expect(effect).not.toMatch(/writes work/);
    expect(why[0]).toBe('no Kubernetes lease has been renewed for 10m04s');
    expect(steps.map(formatStep)[0]).toContain('crictl ps -a --name kube-apiserver');
  });

  test('are found from node leases alone', () => {
    const plans = planAll((at) => ({ ...makeIdleMember(at), node: { kubeletAt: getStaleRenewalTime() } }));
    const samples = simulateSamples(16, plans).map((one) => ({ ...one, controlPlane: { readAt: one.at, leases: [] } }));
    expect(isStale(samples)).toBe(true);
  });

  test('are found beside other writers once they were seen unchanged', () => {
    expect([4, 60].map((seconds) => isStale(withLeases(simulateSamples(seconds, busy), getStaleRenewalTime)))).toEqual([
      false,
      true,
    ]);
  });

  test('are reported two minutes after quorum has returned', () => {
    const plans: MemberPlans = (at) =>
      at < 10
        ? { a: { ...makeIdleMember(at), status: { leaderId: undefined } }, b: 'hung', c: 'hung' }
        : planAll(makeIdleMember)(at);
    const results = [8, 120, 132].map((seconds) =>
      isStale(withLeases(simulateSamples(seconds, plans), getStaleRenewalTime)),
    );
    expect(results).toEqual([false, false, true]);
  });

  const full = { errors: [`memberID:${BigInt(`0x${toMemberId('a')}`)} alarm:NOSPACE `] };
  const behind = { offsetSeconds: -600, errorSeconds: 0.5 };
  test.each<[string, readonly ClusterSample[]]>([
    ['a short pause', withLeases(simulateSamples(60, planAll(makeIdleMember)), () => startTimeMs)],
    [
      'a reboot',
      withLeases(
        simulateSamples(
          60,
          planAll((at) => makeIdleMember(at, makeStartTime(-30))),
        ),
        getStaleRenewalTime,
      ),
    ],
    ['a slow clock of the holders', withLeases(simulateSamples(200, busy), (at) => at - 10 * minute)],
    [
      'a fast local clock',
      withLeases(
        simulateSamples(
          4,
          planAll((at) => ({ ...makeIdleMember(at), clock: behind })),
        ),
        getStaleRenewalTime,
      ),
    ],
    [
      'encrypted leases',
      withLeases(simulateSamples(60, planAll(makeIdleMember)), getStaleRenewalTime, 'leases are encrypted'),
    ],
    [
      'an alarm',
      withLeases(
        simulateSamples(
          60,
          planAll((at) => ({ ...makeIdleMember(at), status: full })),
        ),
        getStaleRenewalTime,
      ),
    ],
    ['a store without leases', simulateSamples(200, planAll(makeIdleMember))],
    ['one sample', withLeases([sampleCluster(0)], getStaleRenewalTime)],
  ])('are not reported for %s', (_, samples) => {
    expect(isStale(samples)).toBe(false);
  });
});
