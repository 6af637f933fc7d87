import { describe, expect, test } from 'vitest';
import { stepText } from '../../../src/model/basics/step.ts';
import type { HostNumbers } from '../../../src/model/sample/host-sample.ts';
import { checkText } from '../../../src/report/check-text.ts';
import { hostAfter, type Page, pageAfter } from '../samples.ts';
import { all, named, slowPage, viewAfter } from './views.ts';

const late = (at: number): Page => pageAfter(at, { etcd_server_slow_apply_total: at });
const slowDisk = (at: number): Page => slowPage(at, 0.064, 0.128);
/** b has this page, on a host like this. */
const viewWith = (page: (at: number) => Page, perSecond: HostNumbers, now: HostNumbers = {}) =>
  viewAfter(80, (at) => ({ b: { page: page(at), host: hostAfter(at, perSecond, now) } }));

const starved = { busySeconds: 2, etcdWaitSeconds: 4 };
const unseen = { etcdWaitSeconds: undefined, etcdTurns: undefined };

describe('the numbers of a host', () => {
  const readingsOf = (view: ReturnType<typeof viewAfter>) => view.members.find(({ label }) => label === 'b')?.readings;

  test('are taken over the window', () => {
    const readings = readingsOf(viewWith(pageAfter, { ...starved, busySeconds: 1.5, stolenSeconds: 0.2 }));
    expect(readings?.hostCpuRatio).toMatchObject({ value: 0.75, level: 'ok', windowSeconds: 60 });
    expect(readings?.hostCpuStolenRatio.value).toBeCloseTo(0.1);
    expect(readings?.cpuWaitSeconds.value).toBeCloseTo(0.04);
    expect(readings?.hostDiskBusyRatio).toMatchObject({ level: 'unknown' });
  });

  test('are not compared across a restart of etcd', () => {
    const host = (at: number) => (at < 70 ? hostAfter(at) : hostAfter(at, starved, { etcdStartSeconds: 5069 }));
    const readings = readingsOf(viewAfter(80, (at) => ({ b: { host: host(at) } })));
    expect(readings?.cpuWaitSeconds).toMatchObject({ value: 0.04, windowSeconds: 10 });
  });

  test('of a daemon that looks less often than the window is long still give rates', () => {
    const plans = (at: number) => ({ b: { host: hostAfter(at - (at % 30)) } });
    expect(readingsOf(viewAfter(58, plans, undefined, { windowSeconds: 10 }))?.hostCpuRatio.value).toBeCloseTo(0.1);
  });

  test('are not missed where they cannot be read', () => {
    const view = viewAfter(20, () => ({}));
    const text = checkText(view, { failOn: 'warning', verbose: true });
    expect(text).not.toMatch(/host CPU|wait for a CPU|data directory/);
  });
});

describe('a busy host', () => {
  test('with a well etcd raises nothing', () => {
    const view = viewWith(pageAfter, { ...starved, swappedPages: 9000 });
    expect([view.causes, view.findings.filter(({ severity }) => severity !== 'info')]).toEqual([[], []]);
  });

  test.each([
    ['the host is busy', 'high', starved, {}, 'waits 40 ms for a processor', 'CPUWeight'],
    ['its CPU limit stops it', 'high', { etcdWaitSeconds: 4, etcdThrottles: 9 }, {}, '9 times a second', 'CPUQuota'],
    [
      'the host swaps',
      'high',
      { swappedPages: 4000, etcdMajorFaults: 200 },
      { etcdSwappedBytes: 2 ** 28 },
      '256M of etcd',
      'memory',
    ],
    ['other virtual machines take its processors', 'medium', { stolenSeconds: 1.2 }, {}, '60%', 'credits'],
    ['the host is busy', 'medium', { ...unseen, busySeconds: 2 }, {}, 'work 100% of the time', 'top'],
  ])('explains a late member: %s, %s', (what, confidence, perSecond, now, evidence, step) => {
    const { causes } = viewWith(late, perSecond, now);
    expect(named(causes)).toEqual([`busy-host b ${confidence}`]);
    expect(causes[0]?.headline).toBe(`etcd on b has no time to run: ${what}.`);
    expect(causes[0]?.why.join()).toContain(evidence);
    expect(causes[0]?.do.map(stepText).join()).toContain(step);
  });

  test('explains nothing while etcd gets its turns, or has hardly any', () => {
    expect(viewWith(late, { busySeconds: 2, etcdWaitSeconds: 0.4 }).causes).toEqual([]);
    expect(viewWith(late, { etcdWaitSeconds: 0.03, etcdTurns: 1 }).causes).toEqual([]);
  });

  test('is no guess where another member is well on a host that is as busy', () => {
    const stolen = all((at) => ({ host: hostAfter(at, { stolenSeconds: 1.2 }) }));
    expect(
      viewAfter(80, (at) => ({ ...stolen(at), b: { host: hostAfter(at, { stolenSeconds: 1.2 }), page: late(at) } }))
        .causes,
    ).toEqual([]);
  });

  test('takes the place of a slow disk only where the wait accounts for it', () => {
    const first = (...given: Parameters<typeof viewWith>) => viewWith(...given).causes.map(({ cause }) => cause);
    expect(first(slowDisk, starved)).toEqual(['busy-host']);
    expect(first(slowDisk, { busySeconds: 2, etcdWaitSeconds: 0.4, stolenSeconds: 1.2 })).toEqual(['slow-disk']);
    expect(first(slowDisk, { ...unseen, busySeconds: 2 })).toEqual(['slow-disk']);
    expect(first(slowDisk, { ...starved, diskRequests: 50, diskRequestSeconds: 2.5 })).toEqual(['slow-disk']);
    expect(first((at) => slowPage(at, 2.048, 2.048), starved)).toEqual(['slow-disk']);
  });

  test('is the first reason of a member that hangs', () => {
    const silent = { status: false, page: false, error: 'timeout' } as const;
    const [cause] = viewAfter(80, (at) => ({ b: { ...(at > 20 && silent), host: hostAfter(at, starved) } })).causes;
    expect([cause?.cause, cause?.why[0]]).toEqual(['member-hung', 'etcd has no time to run: the host is busy']);
  });
});
