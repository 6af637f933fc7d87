import { describe, expect, test } from 'vitest';
import { makeHostSample, makePage, type Page } from '../../../../lab/samples/samples.ts';
import { formatStep } from '../../../../src/model/core/step.ts';
import type { HostStats } from '../../../../src/model/sample/host-sample.ts';
import { getDiagnosis } from '../../../../src/model/summary/diagnosis.ts';
import type { ClusterView } from '../../../../src/model/view/view.ts';
import { formatCheckReport } from '../../../../src/report/check-text.ts';
import {
  makeRttPage,
  makeSlowPage,
  makeView,
  planAll,
  simulateSamples,
  simulateView,
  summarizeCauses,
} from '../views.ts';

const makeSlowApplyPage = (at: number): Page => makePage(at, { etcd_server_slow_apply_total: at });
const makeSlowDiskPage = (at: number): Page => makeSlowPage(at, 0.064, 0.128);
/** Simulates a cluster in which b has the given metrics page and host statistics. */
const simulateHost = (page: (at: number) => Page, perSecond: HostStats, now: HostStats = {}) =>
  simulateView(80, (at) => ({ b: { page: page(at), host: makeHostSample(at, perSecond, now) } }));

const silent = { status: false, page: false, error: 'timeout' } as const;
const starved = { busySeconds: 2, etcdWaitSeconds: 4 };
const unseen = { etcdWaitSeconds: undefined, etcdTurns: undefined };

describe('host stats', () => {
  const getReadings = (view: ReturnType<typeof simulateView>) =>
    view.members.find(({ label }) => label === 'b')?.readings;

  test('are computed over the window', () => {
    const readings = getReadings(simulateHost(makePage, { ...starved, busySeconds: 1.5, stolenSeconds: 0.2 }));
    expect(readings?.hostCpuRatio).toMatchObject({ value: 0.75, level: 'ok', windowSeconds: 60 });
    expect(readings?.hostCpuStolenRatio.value).toBeCloseTo(0.1);
    expect(readings?.cpuWaitSeconds.value).toBeCloseTo(0.04);
    expect(readings?.hostDiskBusyRatio).toMatchObject({ level: 'unknown' });
  });

  test('are not compared across a restart of etcd', () => {
    const host = (at: number) =>
      at < 70 ? makeHostSample(at) : makeHostSample(at, starved, { etcdStartSeconds: 5069 });
    const readings = getReadings(simulateView(80, (at) => ({ b: { host: host(at) } })));
    expect(readings?.cpuWaitSeconds).toMatchObject({ value: 0.04, windowSeconds: 10 });
  });

  test("still give rates if the daemon's interval exceeds the window", () => {
    const plans = (at: number) => ({ b: { host: makeHostSample(at - (at % 30)) } });
    expect(getReadings(simulateView(58, plans, undefined, { windowSeconds: 10 }))?.hostCpuRatio.value).toBeCloseTo(0.1);
  });

  test('are not reported as missing where they cannot be read', () => {
    const view = simulateView(20, () => ({}));
    const text = formatCheckReport(view, { failOn: 'warning', verbose: true });
    expect(text).not.toMatch(/host CPU|CPU wait|data directory/);
  });
});

describe('a busy host', () => {
  test('raises nothing if etcd is healthy', () => {
    const host = (at: number) => makeHostSample(at, { ...starved, swappedPages: 9000 });
    const view = simulateView(80, (at) => ({ b: { host: host(at), status: { rttSeconds: at === 78 ? 0.3 : 0.002 } } }));
    expect([view.causes, view.findings.filter(({ severity }) => severity !== 'info')]).toEqual([[], []]);
  });

  test.each([
    ['the host is overloaded', 'high', starved, {}, 'waits 40 ms for a CPU each time it is runnable', 'CPUWeight'],
    [
      'its CPU limit is too low',
      'high',
      { etcdWaitSeconds: 4, etcdThrottles: 9 },
      {},
      '9 times per second',
      'CPUQuota',
    ],
    [
      'the host is swapping',
      'high',
      { swappedPages: 4000, etcdMajorFaults: 200 },
      { etcdSwappedBytes: 2 ** 28 },
      '256M of etcd',
      'memory',
    ],
    ['CPU steal is high', 'low', { stolenSeconds: 1.2 }, {}, '60%', 'credits'],
    ['the host is overloaded', 'low', { ...unseen, busySeconds: 2 }, {}, 'host CPU usage is 100%', 'top'],
  ])('explains a slow member: %s, %s', (what, confidence, perSecond, now, evidence, step) => {
    const { causes } = simulateHost(makeSlowApplyPage, perSecond, now);
    expect(summarizeCauses(causes)).toEqual([`busy-host b ${confidence}`]);
    const lacks = what === 'the host is swapping' ? 'etcd on b is short of memory' : 'b is starved of CPU';
    expect(causes[0]?.headline).toBe(`${lacks}: ${what}.`);
    expect(causes[0]?.why.join()).toContain(evidence);
    expect(causes[0]?.do.map(formatStep).join()).toContain(step);
  });

  test('explains nothing while etcd is scheduled promptly or barely runs', () => {
    expect(simulateHost(makeSlowApplyPage, { busySeconds: 2, etcdWaitSeconds: 0.4 }).causes).toEqual([]);
    expect(simulateHost(makeSlowApplyPage, { etcdWaitSeconds: 0.03, etcdTurns: 1 }).causes).toEqual([]);
  });

  test('is not suspected if another member is healthy on an equally busy host', () => {
    const stolen = planAll((at) => ({ host: makeHostSample(at, { stolenSeconds: 1.2 }) }));
    expect(
      simulateView(80, (at) => ({
        ...stolen(at),
        b: { host: makeHostSample(at, { stolenSeconds: 1.2 }), page: makeSlowApplyPage(at) },
      })).causes,
    ).toEqual([]);
  });

  test('replaces a slow disk as the cause only if the wait accounts for it', () => {
    const first = (...given: Parameters<typeof simulateHost>) =>
      simulateHost(...given).causes.map(({ cause }) => cause);
    expect(first(makeSlowDiskPage, starved)).toEqual(['busy-host']);
    expect(first(makeSlowDiskPage, { busySeconds: 2, etcdWaitSeconds: 0.4, stolenSeconds: 1.2 })).toEqual([
      'slow-disk',
    ]);
    expect(first(makeSlowDiskPage, { ...unseen, busySeconds: 2 })).toEqual(['slow-disk']);
    expect(first(makeSlowDiskPage, { ...starved, diskRequests: 50, diskRequestSeconds: 2.5 })).toEqual(['slow-disk']);
    expect(first((at) => makeSlowPage(at, 2.048, 2.048), starved)).toEqual(['slow-disk']);
  });

  test('is the first explanation for a member that hangs while swapping', () => {
    const host = (at: number) =>
      makeHostSample(at, { swappedPages: 4000, etcdMajorFaults: 200 }, { etcdSwappedBytes: 3e8 });
    const [cause] = simulateView(80, (at) => ({ b: { ...(at > 20 && silent), host: host(at) } })).causes;
    expect([cause?.cause, cause?.why[0]]).toEqual(['member-hung', 'etcd is starved: the host is swapping']);
  });
});

describe('a CPU limit', () => {
  /**
   * A CPU limit from second `from` to `to`. The many time slices before it make the overall average wait
   * meaningless.
   */
  const makeThrottledHost = (at: number, from: number, to = at) => {
    const seconds = Math.max(0, Math.min(at, to) - from);
    const counts = { etcdThrottles: 10 * seconds, etcdWaitSeconds: 2 * seconds, etcdTurns: 2000 * at - 1950 * seconds };
    return makeHostSample(at, {}, counts);
  };
  const listHeadlines = ({ causes }: ClusterView) => causes.map(({ headline }) => headline);

  test('is reported within seconds, once for all members', () => {
    const view = simulateView(
      66,
      planAll((at) => ({ host: makeThrottledHost(at, 60), status: { rttSeconds: at > 60 ? 0.4 : 0.002 } })),
    );
    expect(listHeadlines(view)).toEqual(['All 3 members are starved of CPU: its CPU limit is too low.']);
  });

  test('distinguishes a CPU-starved member from a frozen one', () => {
    const first = (to?: number) =>
      simulateView(80, (at) => ({ b: { ...(at > 20 && silent), host: makeThrottledHost(at, 20, to) } })).causes[0];
    expect(first()).toMatchObject({ cause: 'busy-host', subjectName: 'b', severity: 'critical' });
    expect(first(70)).toMatchObject({ cause: 'member-hung', subjectName: 'b' });
  });

  test('ranks below a member that is down', () => {
    const view = simulateView(80, (at) => ({
      b: { page: makeSlowApplyPage(at), host: makeThrottledHost(at, 20) },
      ...(at > 20 && { c: 'down' }),
    }));
    expect(view.causes.map(({ cause }) => cause)).toEqual(['member-down', 'busy-host']);
  });

  test('that has ended is reported as past, and its round trips are not blamed on the network', () => {
    const page = (at: number) => makeRttPage(at, ['a', 'b', 'c'], 0.2);
    const view = simulateView(
      100,
      planAll((at) => ({ host: makeThrottledHost(at, 10, 70), page: page(at) })),
    );
    expect(listHeadlines(view)).toEqual([]);
    expect(getDiagnosis(view).headline).toMatch(
      /had a critical problem \(resource starvation\) for 1m04s, until \d+s ago/,
    );
  });
});

describe('from another host', () => {
  const getUnevenRtt = (at: number) => [0.03, 0.34, 0.23, 0.54][(at / 2) % 4] ?? 0;
  /** The causes for the given response times of b's Status call and metrics page. The page can also time out. */
  const simulateCauses = (status: (at: number) => number, pageSeconds: number, page: (at: number) => Page) => {
    const samples = simulateSamples(80, (at) => ({
      b: {
        status: { rttSeconds: status(at) },
        error: 'timeout',
        page: (at < 20 || Number.isFinite(pageSeconds)) && page(at),
      },
    }));
    const slowed = samples.map((sample) => ({
      ...sample,
      members: sample.members.map((one) =>
        one.name === 'b' && one.metrics && Number.isFinite(pageSeconds)
          ? { ...one, metrics: { ...one.metrics, seconds: pageSeconds } }
          : one,
      ),
    }));
    return makeView(slowed).causes;
  };

  test('slow, jittery responses from an internally slow member are only a symptom', () => {
    const [cause] = simulateCauses(getUnevenRtt, 0.9, makeSlowApplyPage);
    expect(cause?.headline).toBe('b responds slowly.');
    expect(cause?.do.map(formatStep)[0]).toMatch(/^on b: etcdoc check/);
  });

  test.each([
    [4.096, []],
    [Infinity, ['slow-disk']],
  ])('fsyncs of up to %d s in half a minute without a page are blamed on %j', (bound, causes) => {
    const view = simulateView(82, (at) => {
      const fsyncs = { 0.002: 50 * at, 2.048: 0, 4.096: 0, 8.192: 0, Infinity: 0, [bound]: at < 80 ? 0 : 3 };
      return {
        b: at > 50 && at < 80 ? silent : { page: makePage(at, { etcd_disk_wal_fsync_duration_seconds: fsyncs }) },
      };
    });
    expect(view.causes.map(({ cause }) => cause)).toEqual(causes);
  });

  test('without its metrics, the symptom is the same', () => {
    const [cause] = simulateCauses(getUnevenRtt, Number.POSITIVE_INFINITY, makePage);
    expect(cause?.headline).toBe('b responds slowly.');
  });

  test('high latency, packet loss and a slow disk keep their own diagnoses', () => {
    const names = (...given: Parameters<typeof simulateCauses>) => simulateCauses(...given).map(({ cause }) => cause);
    expect(names((at) => (at === 0 ? 0.6 : 0.2), 0.9, makeSlowApplyPage)).toEqual([]);
    expect(names(getUnevenRtt, 0.9, (at) => makeRttPage(at, ['a', 'c'], 0.2))).toEqual(['slow-network']);
    expect(names(getUnevenRtt, 0.9, makeSlowDiskPage)).toEqual(['slow-disk']);
  });
});
