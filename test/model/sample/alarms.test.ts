import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { type MemberPlan, makePage, makeSample, sampleCluster, toMemberId } from '../../../lab/samples/samples.ts';
import { listActiveAlarms, parseAlarms } from '../../../src/model/sample/alarms.ts';
import { getDiagnosis } from '../../../src/model/summary/diagnosis.ts';
import { formatStatusLine } from '../../../src/model/summary/status-line.ts';
import { assessCluster } from '../../../src/model/summary/verdict.ts';
import { formatStatusError } from '../../../src/model/view/alarms.ts';
import { buildCheckReport } from '../../../src/report/check-json.ts';
import { checkV1 } from '../../../src/report/schema/check-v1.ts';
import { evaluateSamples } from '../checks/check-findings.ts';

describe('alarms parsed from text', () => {
  test.each([
    ['3.4 to 3.6', 'memberID:5 alarm:NOSPACE ', [{ memberId: '5', type: 'NOSPACE' }]],
    ['3.7', 'memberID:5  alarm:NOSPACE', [{ memberId: '5', type: 'NOSPACE' }]],
    ['damaged data since 3.4.23 and 3.5.7', 'alarm:CORRUPT ', [{ memberId: '0', type: 'CORRUPT' }]],
    ['a type that has a number only', 'alarm:3 ', [{ memberId: '0', type: 'UNKNOWN', rawType: '3' }]],
    ['a form that nobody knows yet', 'alarm raised: full', [{ memberId: '0', type: 'UNKNOWN' }]],
    ['another error', 'etcdserver: no leader', []],
  ])('%s', (_, text, alarms) => expect(parseAlarms(text)).toEqual(alarms));

  test('are found regardless of surrounding text', async () => {
    const alarm = fc.record({ id: fc.bigInt(1n, 2n ** 64n - 1n), type: fc.constantFrom('NOSPACE', 'CORRUPT') });
    await fc.assert(
      fc.property(fc.array(alarm, { minLength: 1, maxLength: 5 }), fc.constantFrom(' ', '  '), (alarms, gap) => {
        const text = alarms.map(({ id, type }) => `memberID:${id}${gap}alarm:${type}${gap}`).join('');
        expect(parseAlarms(text)).toEqual(alarms.map(({ id, type }) => ({ memberId: id.toString(16), type })));
      }),
    );
    await fc.assert(
      fc.property(fc.string(), (text) => {
        expect(parseAlarms(`${text} alarm:CORRUPT`).at(-1)).toMatchObject({ type: 'CORRUPT' });
      }),
    );
  });

  test('include a readable member name, if there is one', () => {
    const members = [{ id: '5', label: 'cp-2' }];
    expect(formatStatusError('memberID:5 alarm:NOSPACE ', members)).toBe('alarm NOSPACE of cp-2');
    expect(formatStatusError('alarm:CORRUPT', members)).toBe('alarm CORRUPT');
    expect(formatStatusError('etcdserver: no leader', members)).toBe('etcdserver: no leader');
  });
});

const withAlarms = (...errors: string[]): MemberPlan => ({ page: makePage(100), status: { errors } });

describe('while an alarm is active', () => {
  test.each([
    [
      'alarm:CORRUPT ',
      'NO WRITES',
      /^Writes and deletes fail\. Reads can return different results on different members\.$/,
    ],
    ['alarm:NOSPACE', 'NO WRITES', /^No writes\. Reads and deletes still work\.$/],
    ['alarm:3 ', 'AT RISK', /^Whether writes work is unknown\.$/],
  ])('%s: no message claims that writes work', (error, badge, effect) => {
    const alarmed = withAlarms(error);
    const view = evaluateSamples([sampleCluster(0, { a: alarmed, b: alarmed, c: alarmed })]);
    expect(getDiagnosis(view)).toMatchObject({
      badge: { label: badge, level: 'critical' },
      effect: expect.stringMatching(effect),
    });
    expect(assessCluster(view)).toEqual({ verdict: 'unhealthy', exitCode: 1 });
    expect(assessCluster({ ...view, findings: [], causes: [] }).exitCode).toBe(1);
    const report = buildCheckReport(view, { failOn: 'critical' });
    expect(checkV1.parse(report).cluster.alarms).toMatchObject([{ member: '0', name: '' }]);
    expect(JSON.stringify(report)).not.toMatch(/reads and writes work/i);
    expect(report.maintenance.map(({ answer }) => answer)).toEqual(['no', 'no', 'no']);
    expect(formatStatusLine(view)).toMatch(/ (NO-WRITES (CORRUPT|NOSPACE)|ALARM-3) /);
  });

  test('a down member does not change the message to "Reads and writes work"', () => {
    const view = evaluateSamples([sampleCluster(0, { a: withAlarms('alarm:CORRUPT'), c: 'down' })]);
    expect(JSON.stringify(buildCheckReport(view, { failOn: 'critical' }))).not.toMatch(/reads and writes work/i);
  });

  test.each([
    ['3.5.6', /etcd 3\.5\.6 rejects Kubernetes deletes while the database is over its quota/],
    ['3.4.19', /etcd 3\.4\.19 rejects Kubernetes/],
    ['3.5.7', /reads and deletes still work/],
    ['3.4.20', /reads and deletes still work/],
  ])('a full database of %s says which deletes work', (version, expectedText) => {
    const view = evaluateSamples([sampleCluster(0, { b: { status: { version, errors: ['alarm:NOSPACE'] } } })]);
    expect(view.findings.find(({ check }) => check === 'alarm-nospace')?.text).toMatch(expectedText);
    expect(getDiagnosis(view).effect).toMatch(new RegExp(expectedText, 'i'));
  });
});

describe('without Status', () => {
  const raised = 'etcd_debugging_server_alarms{alarm_type="NOSPACE",server_id="8e9e05c521646942"}';
  const hasCleared = 'etcd_debugging_server_alarms{alarm_type="CORRUPT",server_id="0"}';
  const page = makePage(100, { [raised]: 1, [hasCleared]: 0 });

  test('uses the alarms from the metrics', () => {
    const sample = makeSample({
      seconds: 0,
      members: { a: { status: false, error: 'auth', page }, b: { status: false } },
    });
    expect(listActiveAlarms(sample)).toEqual([{ memberId: toMemberId('b'), type: 'NOSPACE' }]);
    expect(assessCluster(evaluateSamples([sample])).exitCode).toBe(1);
  });

  test('an alert persists while the state of its alarm is unknown', () => {
    const alarmed = { page: makePage(0), status: { errors: ['alarm:NOSPACE'] } };
    const silent = { page: makePage(0), status: false, error: 'auth' } as const;
    const at = (seconds: number, plan: MemberPlan) => sampleCluster(seconds, { a: plan, b: plan, c: plan });
    const hasCleared = (...samples: Parameters<typeof evaluateSamples>[0]) =>
      evaluateSamples(samples).alerts.find(({ check }) => check === 'alarm-nospace')?.clearedAt !== undefined;
    const later = [2, 4, 40, 80];
    expect(hasCleared(at(0, alarmed), ...later.map((seconds) => at(seconds, silent)))).toBe(false);
    expect(hasCleared(at(0, alarmed), ...later.map((seconds) => at(seconds, { page: makePage(0) })))).toBe(true);
  });

  test('except when a member reports alarms in Status, as one restored from a snapshot missed the disarm', () => {
    expect(listActiveAlarms(makeSample({ seconds: 0, members: { a: { status: false, page }, b: {} } }))).toEqual([]);
  });
});
