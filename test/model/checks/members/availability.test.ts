import { expect, test } from 'vitest';
import { type MemberPlan, makePage, sampleCluster, startTimeMs } from '../../../../lab/samples/samples.ts';
import { createMonitor } from '../../../../src/model/monitor.ts';
import { listFindingsFor, makeSamples } from '../check-findings.ts';

test('a member is down or hung', () => {
  expect(listFindingsFor('member-down', [sampleCluster(0, { c: 'down' })])).toMatchObject([
    { severity: 'critical', text: 'unreachable: connect ECONNREFUSED 10.0.0.1:2379' },
  ]);
  expect(listFindingsFor('member-down', [sampleCluster(0, { c: 'hung' })])).toMatchObject([
    {
      text: 'not responding (timeout after 2s)',
    },
  ]);
  expect(listFindingsFor('member-down', [sampleCluster(0, { c: { page: false } })])).toEqual([]);
});

test('members that only serve metrics are a warning, unless no endpoint supplies a member list', () => {
  const deaf = sampleCluster(0, { c: { page: makePage(0), status: false } });
  expect(listFindingsFor('member-down', [deaf])).toMatchObject([
    {
      severity: 'warning',
      subjectName: 'c',
      text: 'metrics are reachable, but the API is not: connect ECONNREFUSED 10.0.0.1:2379',
    },
  ]);
  const alone = { ...deaf, clusterId: undefined };
  expect(listFindingsFor('member-down', [alone])).toEqual([]);
  const { members } = createMonitor({ windowSeconds: 60 }).push(alone);
  expect(members.map(({ health }) => health)).toEqual(['ok', 'ok', 'NOAPI']);
});

test('a down learner is a warning, distinct from one that never started', () => {
  expect(
    listFindingsFor('member-down', [sampleCluster(0, { d: { learner: true, status: false, page: false } })]),
  ).toMatchObject([{ severity: 'warning' }]);
  const fresh: MemberPlan = { name: '', clientUrls: [], status: false, page: false };
  expect(listFindingsFor('member-down', [sampleCluster(0, { d: fresh })])).toEqual([]);
  expect(listFindingsFor('member-unstarted', [sampleCluster(0, { d: fresh })])).toMatchObject([
    { severity: 'warning' },
  ]);
});

test('a restart is reported for five minutes, with its versions', () => {
  const makeRestartPlan = (seconds: number) =>
    seconds < 10
      ? {}
      : {
          c: {
            page: makePage(seconds - 9, {
              process_start_time_seconds: startTimeMs / 1000 + 9,
              process_cpu_seconds_total: 0.1,
            }),
            status: { version: '3.5.17' },
          },
        };
  expect(listFindingsFor('member-restarted', makeSamples(5, makeRestartPlan))).toEqual([]);
  expect(listFindingsFor('member-restarted', makeSamples(8, makeRestartPlan))).toMatchObject([
    { severity: 'info', text: 'restarted 4s ago (3.5.16 -> 3.5.17)' },
  ]);
  expect(listFindingsFor('member-restarted', makeSamples(170, makeRestartPlan))).toEqual([]);
});

test('missing metrics are a warning only if they were available before', () => {
  const none = { c: { page: false } } as const;
  expect(
    listFindingsFor(
      'metrics-unavailable',
      makeSamples(3, () => none),
    ),
  ).toMatchObject([{ severity: 'info' }]);
  expect(
    listFindingsFor(
      'metrics-unavailable',
      makeSamples(3, (seconds) => (seconds < 2 ? {} : none)),
    ),
  ).toMatchObject([{ severity: 'warning' }]);
  expect(listFindingsFor('metrics-unavailable', [sampleCluster(0, { c: 'down' })])).toEqual([]);
});
