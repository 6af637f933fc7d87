import { describe, expect, test } from 'vitest';
import { type MemberPlan, makePage, sampleCluster, startTimeMs } from '../../../../lab/samples/samples.ts';
import { createMonitor } from '../../../../src/model/monitor.ts';
import { assessCluster, needsMoreSamples } from '../../../../src/model/summary/verdict.ts';
import { simulateView } from '../../causes/views.ts';
import { listFindingsFor, listUnmeasuredFor } from '../check-findings.ts';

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

describe('linearizable-read', () => {
  const read = (linearizable: MemberPlan['linearizable'], more: MemberPlan = {}) =>
    [0, 2].map((at) =>
      sampleCluster(at, {
        a: { linearizable: { at: startTimeMs + at, seconds: 0.002 } },
        b: {
          page: makePage(at),
          ...more,
          ...(linearizable ? { linearizable: { ...linearizable, at: startTimeMs + at } } : {}),
        },
      }),
    );
  test('slow, slower, failed', () => {
    expect(listFindingsFor('linearizable-read', read({ at: startTimeMs, seconds: 0.8 }))).toMatchObject([
      { severity: 'warning', text: 'linearizable read took 800 ms > 500 ms' },
    ]);
    expect(listFindingsFor('linearizable-read', read({ at: startTimeMs, seconds: 3 }))).toMatchObject([
      { severity: 'critical' },
    ]);
    expect(listFindingsFor('linearizable-read', read({ at: startTimeMs, seconds: 0.02 }))).toEqual([]);
    const error = { kind: 'timeout', text: 'request timed out' } as const;
    expect(listFindingsFor('linearizable-read', read({ at: startTimeMs, error }))).toMatchObject([
      { severity: 'critical', text: 'linearizable read failed: request timed out' },
    ]);
  });
  test('permission denied counts as a response, and a learner refuses by design', () => {
    expect(
      listFindingsFor('linearizable-read', read({ at: startTimeMs, error: { kind: 'auth', text: 'no' } })),
    ).toEqual([]);
    const error = { kind: 'rpc', text: 'rpc not supported for learner' } as const;
    expect(listFindingsFor('linearizable-read', read({ at: startTimeMs, error }, { learner: true }))).toEqual([]);
  });
  test('a member that went down while its reads were slow is not reported as recovered', () => {
    const monitor = createMonitor({ windowSeconds: 60 });
    const error = { kind: 'refused', text: 'connection refused' } as const;
    for (let at = 0; at <= 40; at += 2) {
      const slow: MemberPlan = { page: makePage(at), linearizable: { at: startTimeMs + at * 1000, seconds: 0.8 } };
      const down: MemberPlan = { status: false, page: false, linearizable: { at: startTimeMs + at * 1000, error } };
      monitor.push(sampleCluster(at, { b: at < 10 ? slow : down }));
    }
    const { events = [], alerts = [] } = monitor.latest ?? {};
    expect(events.filter(({ kind, text }) => kind === 'OK' && text.includes('linearizable'))).toEqual([]);
    expect(alerts.find(({ check }) => check === 'linearizable-read')?.clearedAt).toBeUndefined();
  });
  test('does not pass before the first read', () => {
    const samples = read(undefined).map((sample) => ({
      ...sample,
      members: sample.members.map((member) => (member.name === 'b' ? { ...member, linearizable: undefined } : member)),
    }));
    expect(listUnmeasuredFor('linearizable-read', samples)).toContainEqual(
      expect.objectContaining({ subjectName: 'b', text: 'not queried yet' }),
    );
  });
});
