import { describe, expect, test } from 'vitest';
import { makePage, makeSample, type Page, sampleCluster, toMemberId } from '../../../../lab/samples/samples.ts';
import { makePeersPage, makeView, simulateSamples } from '../../causes/views.ts';
import { listFindingsFor, listUnmeasuredFor, sampleEvery } from '../check-findings.ts';

const makeActivePeersPage = (of: Readonly<Record<string, number>>): Page =>
  Object.fromEntries(
    Object.entries(of).map(([to, up]) => [`etcd_network_active_peers{Local="x",Remote="${toMemberId(to)}"}`, up]),
  );

const makeSendFailuresPage = (to: string, count: number): Page => ({
  [`etcd_network_peer_sent_failures_total{To="${toMemberId(to)}"}`]: count,
});

describe('peer-disconnected', () => {
  test('a listed member that responds to etcdoc but not to its peer', () =>
    expect(
      listFindingsFor('peer-disconnected', [
        sampleCluster(0, { a: { page: makePage(0, makeActivePeersPage({ b: 0, c: 1 })) } }),
      ]),
    ).toMatchObject([{ severity: 'warning', subjectName: 'a', text: 'no connection to b' }]));
  test('a down member is only info, as it is reported elsewhere', () =>
    expect(
      listFindingsFor('peer-disconnected', [
        sampleCluster(0, { a: { page: makePage(0, makeActivePeersPage({ b: 1, c: 0 })) }, c: 'down' }),
      ]),
    ).toMatchObject([{ severity: 'info', text: 'no connection to c, which etcdoc cannot reach either' }]));
  test('a recovered member gets a few seconds to reconnect', () => {
    const back = (at: number) => ({
      a: { page: makePage(at, makeActivePeersPage({ b: at < 10 ? 1 : 0, c: 1 })) },
      b:
        at >= 10 && at < 20
          ? ('down' as const)
          : { page: makePage(at, makeActivePeersPage({ a: at < 10 ? 1 : 0, c: 1 })) },
    });
    expect(listFindingsFor('peer-disconnected', sampleEvery(2, 18, back))).toMatchObject([
      { severity: 'info', subjectName: 'a' },
    ]);
    expect(listFindingsFor('peer-disconnected', sampleEvery(2, 24, back))).toEqual([]);
    expect(listFindingsFor('peer-disconnected', sampleEvery(2, 26, back))).toMatchObject([
      { severity: 'warning', subjectName: 'a', text: 'no connection to b' },
      { severity: 'warning', subjectName: 'b', text: 'no connection to a' },
    ]);
  });
  test("ignores a removed member's stale series", () =>
    expect(
      listFindingsFor('peer-disconnected', [
        sampleCluster(0, { a: { page: makePage(0, makeActivePeersPage({ b: 1, c: 1, z: 0 })) } }),
      ]),
    ).toEqual([]));
  test('repeated send failures', () => {
    const planSendFailures = (rate: number) => (at: number) => ({
      a: {
        page: makePage(at, {
          ...makeActivePeersPage({ b: 1, c: 1 }),
          ...makeSendFailuresPage('b', Math.floor(at * rate)),
        }),
      },
    });
    expect(listFindingsFor('peer-disconnected', sampleEvery(2, 60, planSendFailures(0.5)))).toMatchObject([
      { severity: 'warning', text: 'sends to b fail at 0.5/s', threshold: 0.01 },
    ]);
    expect(
      listFindingsFor('peer-disconnected', sampleEvery(2, 60, planSendFailures(0.5)), {
        checks: { 'peer-disconnected': { critical: 0.4 } },
      }),
    ).toMatchObject([{ severity: 'critical', threshold: 0.4 }]);
    // Two failures per minute are lost messages, not a broken link.
    expect(listFindingsFor('peer-disconnected', sampleEvery(2, 60, planSendFailures(0.035)))).toEqual([]);
  });
  test('ignores failures caused by a peer restart', () => {
    const restart = (at: number) => ({
      a: {
        page: makePage(at, { ...makeActivePeersPage({ b: 1, c: 1 }), ...makeSendFailuresPage('b', at < 20 ? 0 : 40) }),
      },
      ...(at >= 20 && at < 30 ? { b: 'down' as const } : {}),
    });
    expect(listFindingsFor('peer-disconnected', sampleEvery(2, 60, restart))).toEqual([]);
  });
  test('needs the metrics of each member', () =>
    expect(listUnmeasuredFor('peer-disconnected', [sampleCluster(0, { b: { page: false }, c: 'down' })])).toMatchObject(
      [
        { subjectName: 'b', text: 'its metrics cannot be read' },
        { subjectName: 'c', text: 'the member is unreachable' },
      ],
    ));
});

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
