import { describe, expect, test } from 'vitest';
import { startTimeMs, toMemberId } from '../../../../lab/samples/samples.ts';
import { getDiagnosis } from '../../../../src/model/summary/diagnosis.ts';
import { assessCluster } from '../../../../src/model/summary/verdict.ts';
import { makeStalledFsyncs, withPage } from '../cases/counters.ts';
import { findFinding, makeView, simulateSamples } from '../views.ts';

describe('history', () => {
  const samples = simulateSamples(
    4,
    withPage('b', (at) => ({ ...makeStalledFsyncs(at, 2), etcd_server_proposals_failed_total: 70 })),
  );

  test('undated history is a note and keeps the exit code', () => {
    const view = makeView(samples);
    expect(assessCluster(view, 'warning').exitCode).toBe(0);
    expect(findFinding(view, 'past-trouble')?.text).toMatch(/^in the past.*2 stalled fsyncs.*70 failed proposals/);
    expect(getDiagnosis(view)).toMatchObject({
      badge: { label: 'HEALTHY' },
      notes: ['b works now, but its fsync stalled 2 times since its start 1h00m ago.'],
    });
  });

  test('the local log dates a stall', () => {
    const events = [{ kind: 'slow-fsync', at: startTimeMs - 20_000, seconds: 8 }] as const;
    const past = { memberId: toMemberId('b'), log: { from: startTimeMs - 60_000, events } };
    const view = makeView(samples.map((sample) => ({ ...sample, diagnostics: { past } })));
    expect(getDiagnosis(view).headline).toBe('b works now, but its fsync stalled 2 times, most recently 24s ago.');
    expect(assessCluster(view, 'warning').exitCode).toBe(0);
  });
});
