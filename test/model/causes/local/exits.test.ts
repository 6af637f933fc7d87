import { describe, expect, test } from 'vitest';
import { type MemberPlan, makePage, toMemberId } from '../../../../lab/samples/samples.ts';
import type { AutoDiagnostics } from '../../../../src/model/sample/auto-diagnostics.ts';
import type { ClusterSample } from '../../../../src/model/sample/sample.ts';
import { diagnose, refused, withC } from '../cases/local-diagnostics.ts';
import { planAll, simulateSamples } from '../views.ts';

const leaderless: MemberPlan = { status: { leaderId: undefined } };

const disconnected = (at: number) => ({
  page: makePage(at, { [`etcd_network_active_peers{Local="x",Remote="${toMemberId('b')}"}`]: 0 }),
});

describe('the local log', () => {
  const logged =
    (title: string | undefined, seconds = 5) =>
    (at: number): AutoDiagnostics => {
      const finding = {
        kind: 'peer-scheme',
        severity: 'warning',
        summary: 'the summary',
        periods: 9,
        firstAt: at - seconds * 1000,
        lastAt: at,
      } as const;
      return {
        warnings: [{ memberId: toMemberId('a'), count: 30, text: 'the line', title, advice: 'The fix.', finding }],
      };
    };
  const timeout = { kind: 'timeout', text: 'timed out' } as const;

  describe.each<[string, () => readonly ClusterSample[]]>([
    ['a member without a leader', () => withC(leaderless)],
    ['a member that times out', () => withC({ status: false, page: false, error: 'timeout' })],
    ['a lost link in a single check', () => simulateSamples(2, (at) => ({ c: disconnected(at) }))],
    [
      'a cluster without a leader',
      () =>
        simulateSamples(
          20,
          planAll(() => leaderless),
        ),
    ],
    [
      'an endpoint that times out',
      () =>
        withC({}).map((sample) => ({
          ...sample,
          clusterId: undefined,
          members: [],
          endpoints: [{ endpoint: 'http://127.0.0.1:2379', error: timeout }],
        })),
    ],
  ])('beside %s', (_, simulate) => {
    test('gives the headline and the advice if the reason is known, and keeps the state', () => {
      const { headline, steps, badge, others } = diagnose(simulate(), logged('the reason'));
      expect(headline).toMatch(/: the reason\.$/);
      expect({ steps, badge, others }).toEqual({
        steps: 'The fix.',
        badge: diagnose(simulate(), () => ({})).badge,
        others: [],
      });
    });

    test('is quoted if the line is unknown', () => {
      expect(diagnose(simulate(), logged(undefined)).why).toContain('30 times: the line');
    });

    test('is reported as unreadable', () => {
      expect(diagnose(simulate(), () => ({ logError: 'denied' })).why).toContain('could not be read: denied');
    });
  });

  test('does not explain a member that has exited', () => {
    expect(diagnose(withC(refused), logged('the reason')).headline).toBe('c is down.');
  });

  test('does not explain a partition with a line that a connected cluster already logged', () => {
    expect(diagnose(withC(leaderless, 30), logged('the reason', 50)).headline).toBe(
      'c is cut off from the other members.',
    );
  });
});
