import { expect, test } from 'vitest';
import { createRestartDetector } from '../../../src/model/history/restart-detector.ts';
import { beginning, type MemberPlan, pageAfter, sampleOf } from '../samples.ts';

type Look = readonly [second: number, plan: MemberPlan];

const running = (second: number, startedAt: number): Look => [
  second,
  { page: pageAfter(second - startedAt, { process_start_time_seconds: beginning / 1000 + startedAt }) },
];
const noMetrics = (second: number, version = '3.5.16'): Look => [second, { status: { version } }];
const silent = (second: number): Look => [second, { status: false, error: 'timeout' }];
const closed = (second: number): Look => [second, { status: false }];
const noRoute = (second: number): Look => [second, { status: false, errorCode: 'no-route' }];

test.each<[string, string | undefined, readonly Look[]]>([
  ['a process that started shortly before the first sample', undefined, [running(0, -40), running(200, -40)]],
  ['a process that started between two samples', 'proven', [running(0, -40), running(2, 1)]],
  ['a new version without metrics', 'proven', [noMetrics(0), noMetrics(2, '3.6.4')]],
  ['the same process after a long silence', undefined, [running(0, -40), silent(1), running(60, -40)]],
  ['the same process after its port was closed', undefined, [running(0, -40), closed(1), running(3, -40)]],
  ['a first response after silence', undefined, [silent(0), running(30, -40)]],
  ['a first response after a closed port', 'likely', [closed(0), running(3, -1)]],
  ['one late response without metrics', undefined, [noMetrics(0), silent(1), noMetrics(4)]],
  ['a long silence without metrics', 'likely', [noMetrics(0), silent(1), silent(6), noMetrics(12)]],
  ['a closed port without metrics', 'likely', [noMetrics(0), closed(1), noMetrics(3)]],
  ['a missing route without metrics', undefined, [noMetrics(0), noRoute(1), noMetrics(4)]],
  ['metrics that are missing after a silence', undefined, [running(0, -40), silent(1), noMetrics(20)]],
  ['a member that is still down', undefined, [running(0, -40), closed(1)]],
])('the evidence of a restart for %s is %s', (_, expected, looks) => {
  const detect = createRestartDetector();
  const samples = looks.map(([seconds, a]) => sampleOf({ seconds, members: { a } }));
  expect(samples.map((sample) => detect(sample, sample.members[0] ?? expect.fail())).at(-1)).toBe(expected);
});
