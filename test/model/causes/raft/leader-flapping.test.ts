import { describe, expect, test } from 'vitest';
import { makePage, toMemberId } from '../../../../lab/samples/samples.ts';
import { expectOnlyCause, type OnlyCauseCase, planAll, simulateView } from '../views.ts';

test.each<OnlyCauseCase>([
  [
    'a leader that changes and changes',
    40,
    planAll((at) => ({
      page: makePage(at),
      status: { leaderId: toMemberId('abc'.charAt(Math.floor(at / 6) % 3)), term: BigInt(2 + Math.floor(at / 6)) },
    })),
    'leader-flapping cluster medium',
  ],
])('the only serious cause of %s', (_, seconds, plans, wanted) =>
  expectOnlyCause(simulateView(seconds, plans), wanted),
);

describe('the causes in leader-flapping.ts', () => {
  test('claim no unobserved reason for leader changes', () => {
    const simulateLeaderMove = (late: number, awayUntil = 0) =>
      simulateView(20, (at) => {
        const page = makePage(at, { etcd_server_heartbeat_send_failures_total: at > 10 ? late : 0 });
        const status = {
          leaderId: toMemberId('ab'.charAt(Math.floor(at / 4) % 2)),
          term: BigInt(2 + Math.floor(at / 4)),
        };
        return { a: { page, status }, b: { page, status }, c: at < awayUntil ? 'down' : { page, status } };
      }).causes[0];
    expect(simulateLeaderMove(0)).toMatchObject({
      confidence: 'low',
      headline: 'The leader changed 5 times for no visible reason.',
    });
    const flapping = { confidence: 'medium', headline: 'The leader keeps changing.' };
    expect(simulateLeaderMove(3)).toMatchObject(flapping);
    expect(simulateLeaderMove(3)?.evidence).toContain(
      'in the same period: a sent 3 late heartbeats, b sent 3 late heartbeats, c sent 3 late heartbeats',
    );
    expect(simulateLeaderMove(0, 4)).toMatchObject(flapping);
    expect(simulateLeaderMove(0, 4)?.evidence).toContain('in the same period: c was temporarily unreachable');
  });
});
