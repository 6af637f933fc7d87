import { describe, expect, test } from 'vitest';
import { makeHostSample, makePage, startTimeMs, toMemberId } from '../../../lab/samples/samples.ts';
import { formatStep } from '../../../src/model/core/step.ts';
import { failureCounters } from '../../../src/model/metrics/failure-counters.ts';
import { getDiagnosis } from '../../../src/model/summary/diagnosis.ts';
import { assessCluster, needsMoreSamples } from '../../../src/model/summary/verdict.ts';
import type { ClusterView } from '../../../src/model/view/view.ts';
import { fixturePages } from '../../collector/metrics/fixture-pages.ts';
import {
  defragmenting,
  makeStalledFsyncs,
  toGrpcSeries,
  withFailedSnapshots,
  withPage,
} from './troubles/general-rules.ts';
import { makeRttPage, makeSlowPage, makeView, planAll, simulateSamples, simulateView } from './views.ts';

const find = (view: ClusterView, id: string) => view.findings.find(({ check }) => check === id);

describe('failure counters', () => {
  test('the table has every failure counter on the real metrics pages', () => {
    const pages = [...fixturePages.values()];
    const names = [
      ...pages.join('').matchAll(/^# TYPE (etcd_(?!debugging_store)\w*(?:fail|error|slow)\w*) counter/gm),
    ].map(([, name]) => name);
    expect(names.length).toBeGreaterThan(0);
    expect(names.filter((name) => !failureCounters.some(({ family }) => family === name))).toEqual([]);
  });

  test.each(failureCounters.filter(({ remedy, isObsolete }) => remedy && !isObsolete))(
    '$noun: a steady rise warns, a single burst does not',
    ({ family, where, noun }) => {
      const key = where ? `${family}{status="error"}` : family;
      const replay = (count: (at: number) => number) =>
        find(
          simulateView(
            30,
            withPage('b', (at) => ({ [key]: count(at) })),
          ),
          'failures-rising',
        );
      expect(replay((at) => 2 * at)).toMatchObject({
        severity: 'warning',
        subjectName: 'b',
        text: `60 ${noun} in 30s`,
      });
      expect(replay((at) => (at < 20 ? 0 : 500))).toBeUndefined();
    },
  );

  test.each([
    ['are reported while there is a learner', true, ['failures-rising', 'past-trouble']],
    ['are ignored once no learner is left', false, []],
  ])('failed promotions %s', (_, learner, expected) => {
    const view = simulateView(30, (at) => ({
      a: { page: makePage(at, { etcd_server_learner_promote_failures: 28 + 2 * at }) },
      d: { page: makePage(at), learner: learner || at < 30 },
    }));
    const reported = view.findings.filter(({ text }) => text.includes('failed learner promotions'));
    expect(reported.map(({ check }) => check).sort()).toEqual(expected);
  });

  test.each([
    ['old failures', () => 9, 'hung'],
    ['a member that has exited', (at: number) => at, 'down'],
  ] as const)('snapshots are not blamed for %s', (_, count, state) => {
    expect(simulateView(30, withFailedSnapshots(count, state)).causes[0]?.cause).toBe(`member-${state}`);
  });
});

describe('growth', () => {
  const watchers = (seconds: number, value: (at: number) => number) =>
    simulateView(
      seconds,
      withPage('b', (at) => ({ etcd_debugging_mvcc_watcher_total: value(at) })),
    );

  test('a steady rise is a notice at first and a warning after ten minutes', () => {
    expect(getDiagnosis(watchers(40, (at) => 30 * at))).toMatchObject({
      badge: { label: 'NOTICE' },
      brief: 'Steady growth of watchers on b',
    });
    expect(assessCluster(watchers(610, (at) => 2 * at)).verdict).toBe('degraded');
  });

  test('a short check reports an outlier only while it grows', () => {
    const check = (perSecond: number) =>
      simulateView(6, (at) => ({
        a: { page: makePage(at, { etcd_debugging_mvcc_watcher_total: 90 }) },
        b: { page: makePage(at, { etcd_debugging_mvcc_watcher_total: 9000 + perSecond * at }) },
      }));
    expect(find(check(100), 'steady-growth')?.text).toBe('watchers grew by 600 to 9.6k in 6s');
    expect(find(check(1), 'steady-growth')).toBeUndefined();
  });

  test.each([
    ['a step', (at: number) => (at < 110 ? at : 9000 + at)],
    ['a rise that levels off', (at: number) => 100 * Math.min(at, 100)],
    ['a cycle', (at: number) => 100 * (at % 24)],
    ['a small drift', (at: number) => 30_000 + 5 * at],
  ])('%s is not a leak', (_, value) => {
    expect(find(watchers(130, value), 'steady-growth')).toBeUndefined();
  });
});

describe('differences between members', () => {
  test('only the outlier is reported, as info', () => {
    const samples = simulateSamples(4, () => ({})).map((sample) => ({
      ...sample,
      members: sample.members.map((one) => ({
        ...one,
        flags: { tuning: one.name === 'c' ? [] : ['max-txn-ops=900'] },
      })),
    }));
    expect(makeView(samples).findings).toMatchObject([
      { severity: 'info', subjectName: 'c', text: '--max-txn-ops is not on the command line (other members: 900)' },
    ]);
  });

  test('an unexplained symptom is labeled as such, with the outliers and a diagnostic', () => {
    const view = simulateView(
      30,
      withPage('b', (at) => ({ [toGrpcSeries('Txn', 'Internal')]: at, process_cpu_seconds_total: at })),
    );
    const { why, do: steps } = getDiagnosis(view);
    expect(why).toEqual([
      'the cause is unknown',
      '30 Txn calls failed with Internal',
      'CPU 1 (other members: 0.05 at most)',
    ]);
    expect(steps[0]).toMatchObject({ command: 'etcdoc diagnose logs' });
  });
});

describe('CPU use', () => {
  const diagnoseLoad = (method: string, perSecond: number) =>
    getDiagnosis(
      simulateView(
        90,
        planAll((at) => {
          const busy = Math.max(0, at - 60);
          return {
            page: makePage(at, {
              process_cpu_seconds_total: 0.05 * at + busy,
              [toGrpcSeries(method)]: perSecond * busy,
            }),
          };
        }),
      ),
    );

  test('the method that changed explains it', () => {
    expect(diagnoseLoad('MemberList', 900).brief).toBe('a is busy with MemberList calls');
    expect(diagnoseLoad('HashKV', 2).brief).toBe('a is busy with HashKV calls');
  });

  test.each([
    ['Range', 900],
    ['Authenticate', 1],
  ])('%s at %d/s is not blamed', (method, perSecond) => {
    expect(diagnoseLoad(method, perSecond).badge.label).toBe('HEALTHY');
  });

  test.each([
    ['slow commits', (at: number) => makeSlowPage(at, 0.002, 0.128), 'The host CPU of b is saturated'],
    ['slow round trips', (at: number) => makeRttPage(at, ['a', 'c'], 0.2), 'The host CPU of b is saturated'],
    ['slow fsyncs', (at: number) => makeSlowPage(at, 0.128, 0.128), 'b has a slow disk'],
  ])('%s on a saturated host', (_, page, headline) => {
    const diagnosis = getDiagnosis(
      simulateView(70, (at) => ({ b: { page: page(at), host: makeHostSample(at, { busySeconds: 2 }) } })),
    );
    expect(diagnosis.headline).toContain(headline);
    expect(diagnosis.why).toContain('host CPU usage on b is 100%');
  });
});

describe('history', () => {
  const samples = simulateSamples(
    4,
    withPage('b', (at) => ({ ...makeStalledFsyncs(at, 2), etcd_server_proposals_failed_total: 70 })),
  );

  test('undated history is a note and keeps the exit code', () => {
    const view = makeView(samples);
    expect(assessCluster(view, 'warning').exitCode).toBe(0);
    expect(find(view, 'past-trouble')?.text).toMatch(/^in the past.*2 stalled fsyncs.*70 failed proposals/);
    expect(getDiagnosis(view)).toMatchObject({
      badge: { label: 'HEALTHY' },
      notes: ['b works now, but its fsync stalled 2 times since its start 1h00m ago.'],
    });
  });

  test('the local log dates a stall', () => {
    const diskStalls = [{ memberId: toMemberId('b'), at: startTimeMs - 20_000, seconds: 8 }];
    const view = makeView(samples.map((sample) => ({ ...sample, diagnostics: { diskStalls } })));
    expect(getDiagnosis(view).headline).toBe('b works now, but its fsync stalled 2 times, most recently 24s ago.');
    expect(assessCluster(view, 'warning').exitCode).toBe(0);
  });
});

test('a defragmentation inhibits its symptoms for five minutes only', () => {
  expect(find(simulateView(20, defragmenting), 'member-down')?.inhibitedBy).toBe('defragmentation');
  expect(find(simulateView(310, defragmenting), 'member-down')?.severity).toBe('warning');
});

test('a slow read counts only when the next one confirms it', () => {
  const replay = (...seconds: number[]) =>
    simulateView(2 * seconds.length - 2, (at) => ({
      b: { linearizable: { at: startTimeMs + at * 1000, seconds: seconds[at / 2] } },
    }));
  expect(
    [replay(3), replay(0.01, 3), replay(3, 0.01), replay(3, 3)].map((view) => [
      assessCluster(view).verdict,
      needsMoreSamples(view),
    ]),
  ).toEqual([
    ['healthy', true],
    ['healthy', true],
    ['healthy', false],
    ['unhealthy', false],
  ]);
});

test.each([
  [899, /^Raise the quota/],
  [10, /etcdoc rescue nospace/],
])('the first step for a full database with %d keys in 899 revisions', (keys, step) => {
  const status = { dbSizeBytes: 2 ** 31, dbInUseBytes: 2 ** 31, errors: ['memberID:1 alarm:NOSPACE '] };
  const view = simulateView(
    4,
    planAll((at) => ({ status, page: makePage(at, { etcd_debugging_mvcc_keys_total: keys }) })),
  );
  expect(formatStep(getDiagnosis(view).do[0] ?? '')).toMatch(step);
});
