import { describe, expect, test } from 'vitest';
import { getDiagnosis } from '../../../../src/model/summary/diagnosis.ts';
import { toGrpcSeries, withPage } from '../../causes/cases/counters.ts';
import { makeView, simulateSamples, simulateView } from '../../causes/views.ts';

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
