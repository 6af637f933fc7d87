import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { type MemberPlan, makePage, sampleCluster, toMemberId } from '../../../../lab/samples/samples.ts';
import { readSamples } from '../../../../src/collector/recording/read-samples.ts';
import { createMonitor } from '../../../../src/model/monitor.ts';
import { assessCluster } from '../../../../src/model/summary/verdict.ts';
import type { ClusterView } from '../../../../src/model/view/view.ts';
import {
  expectOnlyCause,
  type MemberPlans,
  makePeersPage,
  makeView,
  type OnlyCauseCase,
  planAll,
  simulateView,
} from '../views.ts';

/** The view after each sample of a recorded partition, oldest first. */
async function replayViews(name: string): Promise<ClusterView[]> {
  const monitor = createMonitor({ windowSeconds: 5 });
  const views: ClusterView[] = [];
  const file = join(import.meta.dirname, `../../../fixtures/recordings/faults/${name}.ndjson.gz`);
  for await (const sample of readSamples(file)) views.push(monitor.push(sample));
  return views;
}
const listPartitions = ({ causes }: ClusterView) => causes.filter(({ cause }) => cause === 'partition');
const formatFindings = ({ findings }: ClusterView) =>
  findings.map(({ check, subjectName }) => `${check} ${subjectName}`);

test('a partitioned voter makes the cluster unhealthy only until the partition heals', async () => {
  const views = await replayViews('partition-healed');
  const isCut = ({ members }: ClusterView) => members.some(({ health }) => health === 'NOLEADER');
  const cut = views.filter(isCut);
  const since = cut[0]?.at ?? Number.NaN;
  // An election can take four seconds, and samples are three seconds apart.
  const settled = cut.filter(({ at }) => at >= since + 7000);
  expect(settled.length).toBeGreaterThan(10);
  for (const view of settled) {
    expect(assessCluster(view)).toEqual({ verdict: 'unhealthy', exitCode: 1 });
    expect(listPartitions(view)).toMatchObject([{ severity: 'critical', subjectName: 'cp-2', because: ['no-leader'] }]);
  }
  const after = views.slice(views.findLastIndex(isCut) + 1);
  expect(after.length).toBeGreaterThan(50);
  for (const view of after) {
    expect(listPartitions(view)).toEqual([]);
    expect(view.quorum).toMatchObject({ state: 'ok', healthy: 3 });
    expect(formatFindings(view).join()).not.toMatch(/no-leader|split-view|quorum-|peer-disconnected|leader-changes/);
  }
});

test('reports two partitioned followers even if the leader sees both and etcd shows them connected', async () => {
  const views = await replayViews('followers-apart');
  const named = views.filter((view) => listPartitions(view).length > 0);
  expect(named.length).toBeGreaterThan(8);
  const labels = (role: string) => named[0]?.members.filter((member) => member.role === role).map(({ label }) => label);
  const followers = labels('follower') ?? [];
  expect(followers).toHaveLength(2);
  for (const view of named) {
    expect(listPartitions(view)[0]?.headline).toBe(`${followers.join(' and ')} cannot reach each other.`);
    expect(assessCluster(view).verdict).toBe('degraded');
  }
  expect(formatFindings(named.at(-1) as ClusterView)).toEqual(
    expect.arrayContaining(followers.map((label) => `peer-disconnected ${label}`)),
  );
  expect(listPartitions(views.at(-1) as ClusterView)).toEqual([]);
});

describe('with five members and a as leader', () => {
  const names = ['a', 'b', 'c', 'd', 'e'];
  /** Members exchange 36 bytes/s of link heartbeats. The "from>to" links in `lost` drop them from second 20 on. */
  const makePeerPage = (own: string, seconds: number, lost: readonly string[]) => {
    const peers = names.filter((name) => name !== own);
    const receivedBytes = peers.map((peer) => 36 * (lost.includes(`${peer}>${own}`) ? Math.min(seconds, 20) : seconds));
    // Raft messages flow only between the leader and each follower.
    const raft = peers.map((peer) => (own === 'a' || peer === 'a' ? 700 * seconds : 0));
    return makePage(seconds, {
      'etcd_network_peer_received_bytes_total{From="0"}': receivedBytes.reduce((sum, bytes) => sum + bytes, 0),
      ...Object.fromEntries(
        peers.flatMap((peer, at) => [
          [`etcd_network_peer_received_bytes_total{From="${toMemberId(peer)}"}`, raft[at] ?? 0],
          [`etcd_network_peer_sent_bytes_total{To="${toMemberId(peer)}"}`, 36 * seconds + (raft[at] ?? 0)],
        ]),
      ),
    });
  };
  const diagnoseLostLinks = (...lost: readonly string[]) => diagnoseWithStatus({}, lost);
  const diagnoseWithStatus = (status: MemberPlan['status'], lost: readonly string[]) => {
    const samples = Array.from({ length: 30 }, (_, at) =>
      sampleCluster(
        2 * at,
        Object.fromEntries(
          names.map((name) => [
            name,
            { page: makePeerPage(name, 2 * at, lost), ...(name === 'd' && status && { status }) },
          ]),
        ),
      ),
    );
    return listPartitions(makeView(samples)).map(({ headline }) => headline);
  };
  test('names two members that cannot reach each other', () =>
    expect(diagnoseLostLinks('b>d', 'd>b')).toEqual(['b and d cannot reach each other.']));
  test('names no pair if several are possible', () =>
    expect(diagnoseLostLinks('b>d', 'd>b', 'c>e', 'e>c')).toEqual([]));
  test('a member that also responds slowly to etcdoc is starved, not partitioned', () =>
    expect(diagnoseWithStatus({ rttSeconds: 0.9 }, ['b>d', 'd>b'])).toEqual([]));
  test('names no member when all traffic arrives', () => expect(diagnoseLostLinks()).toEqual([]));
});

test('reports two followers that stay disconnected from each other', () => {
  const to = (peers: Readonly<Record<string, number>>, seconds: number): MemberPlan => ({
    page: makePage(
      seconds,
      Object.fromEntries(
        Object.entries(peers).map(([peer, value]) => [
          `etcd_network_active_peers{Local="x",Remote="${toMemberId(peer)}"}`,
          value,
        ]),
      ),
    ),
  });
  const course: MemberPlans = (at) => {
    const active = at < 10 ? 1 : 0;
    return { a: to({ b: 1, c: 1 }, at), b: to({ a: 1, c: active }, at), c: to({ a: 1, b: active }, at) };
  };
  expect(listPartitions(simulateView(14, course))).toEqual([]);
  expect(listPartitions(simulateView(20, course))).toMatchObject([
    { severity: 'warning', headline: 'b and c cannot reach each other.' },
  ]);
});

test('members polled before a new leader is known are not reported as partitioned', () => {
  const blind = { status: { leaderId: undefined, errors: ['etcdserver: no leader'] } };
  const view = simulateView(30, (at) => (at < 30 ? { a: blind, b: blind, c: blind } : { a: blind, b: blind }));
  expect(listPartitions(view)).toEqual([]);
  expect(formatFindings(view)).not.toContain('no-leader a');
});

test.each<OnlyCauseCase>([
  [
    'a member that responds and sees no leader',
    20,
    (at) =>
      at < 6 ? {} : { c: { page: makePage(at), status: { leaderId: undefined, errors: ['etcdserver: no leader'] } } },
    'partition c high',
  ],
  [
    'a client port that only we cannot reach',
    60,
    (at) =>
      at < 10
        ? {}
        : {
            a: { page: makePeersPage(at, { b: 1, c: 1 }) },
            b: { page: makePeersPage(at, { a: 1, c: 1 }) },
            c: 'down',
          },
    'partition c medium',
  ],
  [
    'voters that answer and elect nobody',
    40,
    planAll((at) => ({
      page: makePage(at),
      status: at < 6 ? {} : { leaderId: undefined, errors: ['etcdserver: no leader'] },
    })),
    'partition cluster medium',
  ],
])('the only serious cause of %s', (_, seconds, plans, wanted) =>
  expectOnlyCause(simulateView(seconds, plans), wanted),
);

const file = join(import.meta.dirname, '../../../fixtures/recordings/faults/partition-healed.ndjson.gz');

test('the cluster is healthy within seconds after a partition heals', async () => {
  const monitor = createMonitor({ windowSeconds: 5 });
  let cutAt = Number.POSITIVE_INFINITY;
  const trouble = new Set<string>();
  for await (const sample of readSamples(file)) {
    const view = monitor.push(sample);
    if (view.members.some(({ health }) => health === 'NOLEADER')) cutAt = view.at;
    if (view.at < cutAt + 6000) continue;
    const loud = view.findings.filter(({ severity }) => severity !== 'info');
    for (const { check, subjectName } of loud) trouble.add(`${check} ${subjectName}`);
    expect(assessCluster(view).verdict).toBe('healthy');
  }
  expect([...trouble]).toEqual([]);
});
