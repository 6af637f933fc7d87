import { expect, test } from 'vitest';
import { makeHostSample, makePage, startTimeMs } from '../../../../lab/samples/samples.ts';
import { getDiagnosis } from '../../../../src/model/summary/diagnosis.ts';
import { type MemberPlans, simulateView } from '../views.ts';

/** True for ten seconds out of every thirty, until second `until`. */
const isOut = (at: number, until = 1000) => at < until && at % 30 >= 10 && at % 30 < 20;
const planPauses =
  (until?: number): MemberPlans =>
  (at) =>
    isOut(at, until) ? { c: 'hung' } : {};
const listChecks = (seconds: number, plans: MemberPlans) =>
  simulateView(seconds, plans).findings.map(({ check }) => check);

test('a series adds a clause while the member is away, and is the problem in between', () => {
  const diagnoses = [48, 60, 78].map((seconds) => getDiagnosis(simulateView(seconds, planPauses())));
  expect(diagnoses.map(({ headline }) => headline)).toEqual([
    'c is not responding (2 times in 38s).',
    'c is back, but keeps dropping out: 2 times in 50s.',
    'c is not responding (3 times in 1m08s).',
  ]);
  expect(diagnoses.flatMap(({ others }) => others)).toEqual([]);
  expect(getDiagnosis(simulateView(90, planPauses())).why).toEqual([
    'each time, it was unresponsive for 10s',
    'it happens about every 30s',
    'not a crash: the process kept running',
  ]);
});

test('the series raises one alert, and ends when no episode follows', () => {
  const { alerts, findings } = simulateView(180, planPauses(90));
  expect(alerts.filter(({ check }) => check === 'repeated-failure')).toMatchObject([{ flaps: 0 }]);
  expect(findings).toMatchObject([
    { check: 'past-trouble', text: 'was unresponsive for 10s, until 14:01:20 (3 failures in the last 15 min)' },
  ]);
});

test('an episode that lasts much longer than the others is an outage of its own', () => {
  const view = simulateView(160, (at) => (isOut(at) || at > 70 ? { c: 'hung' } : {}));
  expect(view.causes[0]?.cause).toBe('member-hung');
});

test('on the host that loses its network, its own member is named, and not its peers', () => {
  const view = simulateView(90, (at) => {
    const c = { host: makeHostSample(at), ...(isOut(at) && { status: { leaderId: undefined } }) };
    return isOut(at) ? { a: 'hung', b: 'hung', c } : { c };
  });
  expect(view.causes.map(({ headline }) => headline)).toEqual([
    expect.stringMatching(/^c is back, but keeps dropping out: 3 times/),
  ]);
});

test.each<[string, MemberPlans]>([
  [
    'a pause followed by a partition',
    (at) => (isOut(at) ? { c: at < 30 ? 'hung' : { status: { leaderId: undefined } } } : {}),
  ],
  ['one pause', planPauses(30)],
  ['single missed polls', (at) => (at % 10 === 4 ? { c: 'hung' } : {})],
  ["a flapping link of etcdoc's own host", (at) => (isOut(at) ? { a: 'hung', b: 'hung', c: 'hung' } : {})],
  [
    'two reboots',
    (at) => {
      const process_start_time_seconds = startTimeMs / 1000 + (at < 20 ? -3600 : at < 50 ? 19 : 49);
      return { c: isOut(at, 60) ? 'hung' : { page: makePage(at, { process_start_time_seconds }) } };
    },
  ],
])('%s is no series', (_, plans) => {
  expect(listChecks(60, plans)).not.toContain('repeated-failure');
});
