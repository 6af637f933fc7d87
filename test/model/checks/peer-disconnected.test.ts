import { describe, expect, test } from 'vitest';
import { makePage, type Page, sampleCluster, toMemberId } from '../../../lab/samples/samples.ts';
import { listFindingsFor, listUnmeasuredFor, sampleEvery } from './check-findings.ts';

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

describe('snapshot-in-flight', () => {
  test.each([
    ['etcd_network_snapshot_send_inflights_total{To="x"}', 'is sending a snapshot'],
    ['etcd_network_snapshot_receive_inflights_total{From="x"}', 'is receiving a snapshot'],
    ['etcd_server_snapshot_apply_in_progress_total', 'is installing a snapshot'],
  ])('%s', (family, text) => {
    const at = (count: number) => [sampleCluster(0, { c: { page: makePage(0, { [family]: count }) } })];
    expect(listFindingsFor('snapshot-in-flight', at(1))).toMatchObject([
      { severity: 'info', subjectName: 'c', text: expect.stringContaining(text) },
    ]);
    expect(listFindingsFor('snapshot-in-flight', at(0))).toEqual([]);
  });
});
