import { describe, expect, test } from 'vitest';
import { makePage, makeSample, toMemberId } from '../../../lab/samples/samples.ts';
import { makePeersPage, makeView, simulateSamples } from '../causes/views.ts';

describe('with only the metrics page of one member', () => {
  const c = toMemberId('c');
  /** c falls silent at second 30. The probes of a removed member stop then too. */
  function findSeverity(seconds: number, { isLeader = false, isRemoved = false, links = 0 }) {
    const samples = Array.from({ length: (30 + seconds) / 15 + 1 }, (_, index) => {
      const at = index * 15;
      const page = makePage(at, {
        etcd_server_is_leader: Number(isLeader),
        [`etcd_network_active_peers{Remote="${c}"}`]: at <= 30 ? 1 : links,
        [`etcd_network_peer_received_bytes_total{From="${c}"}`]: Math.min(at, 30) * 100,
        [`etcd_network_peer_round_trip_time_seconds{To="${c}"}`]: {
          0.001: Math.floor((isRemoved ? Math.min(at, 30) : at) / 30),
          Infinity: 0,
        },
      });
      const sample = makeSample({ seconds: at, interval: 15, members: { a: { page, status: false } } });
      return {
        ...sample,
        clusterId: undefined,
        members: sample.members.map((one) => ({ ...one, statusError: undefined })),
      };
    });
    return makeView(samples).findings.find(({ check }) => check === 'peer-disconnected')?.severity;
  }

  test.each([{}, { isLeader: true, links: 1 }])('a lost peer warns, and is critical after ten minutes: %j', (plan) => {
    expect([45, 90, 585, 630].map((seconds) => findSeverity(seconds, plan))).toEqual([
      undefined,
      'warning',
      'warning',
      'critical',
    ]);
  });

  test.each([{ isRemoved: true }, { isRemoved: true, isLeader: true }, { links: 1 }])(
    'a removed peer or a quiet follower raises nothing: %j',
    (plan) => {
      for (const seconds of [60, 75, 90, 630]) expect(findSeverity(seconds, plan)).toBeUndefined();
    },
  );
});

test('a relayed page shows a lost link only if it was read after the peer had returned', () => {
  const relay = { from: 'http://127.0.0.1:2381/metrics', everySeconds: 15 };
  const listChecks = (seconds: number) => {
    const samples = simulateSamples(seconds, (at) => {
      const readAt = at - (at % 15);
      const mono = makeSample({ seconds: readAt, members: {} }).mono;
      return {
        b: { page: makePeersPage(readAt, { c: Number(readAt < 10) }), relay, mono },
        c: at >= 10 && at < 32 ? 'down' : {},
      };
    });
    return makeView(samples).findings.map(({ check }) => check);
  };
  expect(listChecks(44)).not.toContain('peer-disconnected');
  expect(listChecks(46)).toContain('peer-disconnected');
});
