import { describe, expect, test } from 'vitest';
import { makePage, makeSample, startTimeMs, toMemberId } from '../../../lab/samples/samples.ts';
import {
  assessDrains,
  getDrainExitCode,
  selectDrainsByName,
  summarizeSafeToStop,
} from '../../../src/model/maintenance/can-drain.ts';
import type { StatusSample } from '../../../src/model/sample/sample.ts';
import type { ClusterView } from '../../../src/model/view/view.ts';
import { makePeersPage, makeSlowPage, makeView, simulateView } from '../causes/views.ts';
import { toStepTexts } from '../steps.ts';
import { getDrainAnswers } from './member-states.ts';

const formatReasons = (view: ClusterView, name: string) =>
  assessDrains(view)
    .find(({ label }) => label === name)
    ?.reasons.join('; ');

describe('whether a member is safe to stop', () => {
  test('yes for one of three healthy members at a time, and for the leader after a transfer', () => {
    const view = simulateView(4, () => ({}));
    expect(getDrainAnswers(view)).toEqual({ a: 'after', b: 'yes', c: 'yes' });
    expect(toStepTexts(assessDrains(view)[0]?.first)).toEqual([
      'ETCDCTL_ENDPOINTS=https://a:2379 etcdoc move-leader b',
    ]);
  });
  test('unknown from metrics pages alone, which do not identify voters', () => {
    const { members, ...view } = simulateView(4, () => ({ b: 'gone', c: 'gone' }));
    const alone = { ...view, members, clusterId: undefined };
    expect(getDrainAnswers({ members, ...view })).toEqual({ a: 'no' });
    expect(getDrainAnswers(alone)).toEqual({ a: 'unknown' });
    expect(formatReasons(alone, 'a')).toContain('the member list is unknown');
  });
  test('no while another is down, but yes for the down member', () => {
    const view = simulateView(4, () => ({ c: 'down' }));
    expect(getDrainAnswers(view)).toEqual({ a: 'no', b: 'no', c: 'yes' });
    expect(formatReasons(view, 'b')).toBe('1 healthy voter of 3 would remain, 2 needed: c is unreachable');
  });
  test('no while another is slow, partitioned or just started', () => {
    expect(getDrainAnswers(simulateView(20, (at) => ({ c: { page: makeSlowPage(at, 0.064, 0.128) } })))).toEqual({
      a: 'no',
      b: 'no',
      c: 'yes',
    });
    const blind = simulateView(4, () => ({
      c: { status: { leaderId: undefined, errors: ['etcdserver: no leader'] } },
    }));
    expect(formatReasons(blind, 'b')).toContain('c sees no leader');
    const fresh = simulateView(4, (at) => ({
      c: { page: makePage(at, { process_start_time_seconds: startTimeMs / 1000 - 20 }) },
    }));
    expect(assessDrains(fresh).map(({ answer }) => answer)).toEqual(['wait', 'wait', 'yes']);
    expect(formatReasons(fresh, 'b')).toBe('c started 24s ago (needs 1m00s uptime)');
  });
  test('not yet just after all members return, without misreporting the voter count', () => {
    const makeYoungMember = (at: number, seconds: number) => ({
      page: makePage(at, { process_start_time_seconds: startTimeMs / 1000 - seconds }),
    });
    const back = simulateView(20, (at) => ({
      a: makeYoungMember(at, 5),
      b: makeYoungMember(at, 0),
      c: makeYoungMember(at, 2),
    }));
    expect(back.findings).toEqual([]);
    expect(new Set(assessDrains(back).flatMap(({ reasons }) => reasons))).toEqual(
      new Set(['a, b, c started 20s to 25s ago (needs 1m00s uptime)']),
    );
    expect(assessDrains(back)[0]?.first).toEqual(['wait until every other voter has been up for 1m00s']);
    expect(getDrainExitCode(assessDrains(back), true)).toBe(1);
    const alsoDown = simulateView(20, (at) => ({ a: makeYoungMember(at, 5), c: 'down' }));
    expect(formatReasons(alsoDown, 'b')).toBe('at most 1 healthy voter of 3 would remain, 2 needed: c is unreachable');
    const bothYoung = simulateView(20, (at) => ({ a: makeYoungMember(at, 5), b: makeYoungMember(at, 0), c: 'down' }));
    expect(assessDrains(bothYoung).find(({ label }) => label === 'c')).toMatchObject({
      answer: 'wait',
      reasons: ['a, b started 20s to 25s ago (needs 1m00s uptime)'],
    });
    const alarm = { errors: [`memberID:${BigInt(`0x${toMemberId('b')}`)} alarm:NOSPACE `] };
    const alsoFull = simulateView(20, (at) => ({
      a: { ...makeYoungMember(at, 5), status: alarm },
      c: makeYoungMember(at, 2),
    }));
    expect(assessDrains(alsoFull)[1]?.blockers.map(({ id }) => id)).toEqual(['nospace', 'uptime']);
  });
  test("no while another's gRPC hangs but its metrics respond", () => {
    const view = simulateView(4, (at) => ({ c: { status: false, error: 'timeout', page: makePage(at) } }));
    expect(formatReasons(view, 'b')).toContain('c is hung');
  });
  test('not during an alarm, a defragmentation or without quorum', () => {
    const errors = [`memberID:${BigInt(`0x${toMemberId('b')}`)} alarm:NOSPACE `];
    expect(
      formatReasons(
        simulateView(4, () => ({ a: { status: { errors } } })),
        'c',
      ),
    ).toContain('alarm NOSPACE is active');
    expect(
      getDrainAnswers(simulateView(30, () => ({ a: 'down', b: 'down', c: { status: { leaderId: undefined } } }))),
    ).toEqual({
      a: 'no',
      b: 'no',
      c: 'no',
    });
    expect(
      formatReasons(
        simulateView(4, (at) => ({ b: { page: makePage(at, { etcd_disk_defrag_inflight: 1 }) } })),
        'c',
      ),
    ).toContain('is being defragmented');
  });
  test('never the only voter; always a learner', () => {
    expect(
      assessDrains(makeView([makeSample({ seconds: 0, members: { a: { page: makePage(0) } } })]))[0],
    ).toMatchObject({
      answer: 'no',
    });
    expect(getDrainAnswers(simulateView(4, (at) => ({ d: { learner: true, page: makePage(at) } }))).d).toBe('yes');
  });
  test('no while another reports a different leader or an older term', () => {
    const simulateStatus = (status: Partial<StatusSample>) =>
      simulateView(4, (at) => ({ c: { status, page: makePage(at) } }));
    for (const view of [simulateStatus({ leaderId: toMemberId('b'), term: 1n }), simulateStatus({ term: 1n })]) {
      expect(getDrainAnswers(view)).toEqual({ a: 'no', b: 'no', c: 'yes' });
      expect(formatReasons(view, 'b')).toBe(
        '1 healthy voter of 3 would remain, 2 needed: c does not follow the current leader yet',
      );
    }
  });
  test('no if the remaining members cannot reach each other', () => {
    const noConnection = simulateView(4, (at) => ({ b: { page: makePeersPage(at, { a: 1, c: 0 }) } }));
    const silent = { ...simulateView(4, () => ({})), silentPairs: [{ from: toMemberId('b'), to: toMemberId('c') }] };
    for (const view of [noConnection, silent]) {
      expect(getDrainAnswers(view)).toEqual({ a: 'no', b: 'yes', c: 'yes' });
      expect(formatReasons(view, 'a')).toBe('b and c cannot reach each other, so there would be no quorum without a');
    }
  });
  test('yes with five despite a partial partition: leadership moves to a fully connected member', () => {
    const view = simulateView(4, (at) => ({
      b: { page: makePeersPage(at, { c: 0, d: 0 }) },
      d: { page: makePage(at) },
      e: { page: makePage(at) },
    }));
    expect(getDrainAnswers(view)).toEqual({ a: 'after', b: 'yes', c: 'yes', d: 'yes', e: 'yes' });
    expect(toStepTexts(assessDrains(view)[0]?.first).join()).toContain('move-leader e');
  });
  test('unknown on a nearly idle cluster, where a hung disk is undetectable', () => {
    const simulateIdle = (until: number, since: number) =>
      simulateView(until, (at) => {
        const member = { page: makePage(at), status: { raftIndex: BigInt(1000 + Math.min(at, since)) } };
        return { a: member, b: member, c: member };
      });
    expect(getDrainAnswers(simulateIdle(20, 0))).toEqual({ a: 'unknown', b: 'unknown', c: 'unknown' });
    expect(formatReasons(simulateIdle(20, 0), 'b')).toMatch(
      /^the cluster is idle, so the disks of a and c are not verified/,
    );
    // A member can report one entry as committed while it is still writing that entry.
    expect(getDrainAnswers(simulateIdle(20, 1))).toEqual({ a: 'unknown', b: 'unknown', c: 'unknown' });
    expect(getDrainAnswers(simulateIdle(20, 4))).toEqual({ a: 'after', b: 'yes', c: 'yes' });
    expect(getDrainAnswers(simulateIdle(90, 4))).toEqual({ a: 'unknown', b: 'unknown', c: 'unknown' });
  });
  test('unknown after two samples of a busy cluster, without calling it idle', () => {
    const view = simulateView(2, () => ({}));
    expect(getDrainAnswers(view)).toEqual({ a: 'unknown', b: 'unknown', c: 'unknown' });
    expect(formatReasons(view, 'b')).toBe('the disks of a and c are not verified yet');
  });
  test("no while another's log is stalled, however small the lag", () => {
    const still = simulateView(20, (at) => ({
      c: { page: makePage(at), status: { raftIndex: BigInt(1000 + Math.min(at, 10)) } },
    }));
    expect(getDrainAnswers(still)).toEqual({ a: 'no', b: 'no', c: 'yes' });
    expect(formatReasons(still, 'b')).toBe(
      '1 healthy voter of 3 would remain, 2 needed: c has stored no new entry for 8s while the others advance',
    );
  });
  test('unknown while no member responds', () =>
    expect(getDrainAnswers(simulateView(20, () => ({ a: 'down', b: 'down', c: 'down' })))).toEqual({
      a: 'unknown',
      b: 'unknown',
      c: 'unknown',
    }));
  test('yes without metrics after a minute of observed uptime, stating that basis', () => {
    const simulateWithoutMetrics = (seconds: number) => simulateView(seconds, () => ({ c: { page: false } }));
    expect(getDrainAnswers(simulateWithoutMetrics(20))).toEqual({ a: 'wait', b: 'wait', c: 'yes' });
    expect(formatReasons(simulateWithoutMetrics(20), 'b')).toBe(
      'c reports no uptime and was seen running for 20s (needs 1m00s uptime)',
    );
    expect(getDrainAnswers(simulateWithoutMetrics(60))).toEqual({ a: 'after', b: 'yes', c: 'yes' });
    expect(assessDrains(simulateWithoutMetrics(60))[1]?.caveats.join()).toContain('the disk latency of c is unknown');
  });
  test('no without metrics after a restart between samples that only the connection reveals', () => {
    const makeConnection = (seconds: number) => ({ connectedMono: 1_000_000 + seconds * 1000 });
    const simulateReconnect = (until: number) =>
      simulateView(until, (at) => ({ c: { page: false, status: makeConnection(at < 47 ? 0 : 47) } }));
    expect(getDrainAnswers(simulateReconnect(60))).toEqual({ a: 'wait', b: 'wait', c: 'yes' });
    expect(formatReasons(simulateReconnect(60), 'b')).toBe(
      'c reports no uptime and was seen running for 13s (needs 1m00s uptime)',
    );
    expect(getDrainAnswers(simulateReconnect(108))).toEqual({ a: 'after', b: 'yes', c: 'yes' });
  });
  test('unknown while another serves only metrics, although the leader hears it', () => {
    const page = (at: number) => makePage(at, { etcd_server_proposals_committed_total: 1000 + at });
    const view = simulateView(4, (at) => ({
      a: { page: makePage(at, { [`etcd_network_peer_received_bytes_total{From="${toMemberId('c')}"}`]: 500 * at }) },
      c: { status: false, page: page(at) },
    }));
    expect(getDrainAnswers(view).b).toBe('unknown');
    expect(formatReasons(view, 'b')).toBe('no read through c is possible: only its metrics are reachable');
  });
});

describe('waiting helps', () => {
  const isTransientForB = (view: ClusterView) => assessDrains(view).find(({ label }) => label === 'b')?.isTransient;
  const makeYoungMember = (at: number) => ({ page: makePage(at, { process_start_time_seconds: startTimeMs / 1000 }) });
  const full = { status: { errors: [`memberID:${BigInt(`0x${toMemberId('c')}`)} alarm:NOSPACE `] } };
  const blind = { status: { leaderId: undefined, errors: ['etcdserver: no leader'] } };
  const makeDefragmentingMember = (at: number) => ({ page: makePage(at, { etcd_disk_defrag_inflight: 1 }) });
  test.each<[string, boolean, ClusterView]>([
    ['while another has just started', true, simulateView(4, (at) => ({ c: makeYoungMember(at) }))],
    ['while another is defragmented', true, simulateView(4, (at) => ({ c: makeDefragmentingMember(at) }))],
    ['while another is slow', true, simulateView(20, (at) => ({ c: { page: makeSlowPage(at, 0.064, 0.128) } }))],
    ['while another does not know the new leader', true, simulateView(4, () => ({ c: { status: { term: 1n } } }))],
    ['while another sees no leader for a moment', true, simulateView(8, (at) => ({ c: at < 6 ? {} : blind }))],
    ['not when it goes on seeing none', false, simulateView(30, (at) => ({ c: at < 6 ? {} : blind }))],
    ['while another may be restarting', true, simulateView(8, (at) => ({ c: at < 6 ? {} : 'down' }))],
    ['not for one that never answered', false, simulateView(8, () => ({ c: 'down' }))],
    ['not for the end of an alarm', false, simulateView(4, (at) => ({ a: makeYoungMember(at), c: full }))],
    ['not for a quorum', false, simulateView(30, () => ({ a: 'down', b: blind, c: 'down' }))],
    ['during an election', true, simulateView(6, (at) => (at < 6 ? {} : { a: blind, b: blind, c: blind }))],
  ])('%s', (_, expected, view) => expect(isTransientForB(view)).toBe(expected));
});

test('selects members by name, id, id prefix or all; exit codes mean yes, no and unknown', () => {
  const all = assessDrains(simulateView(4, () => ({})));
  expect(selectDrainsByName(all, 'b')).toHaveLength(1);
  expect(selectDrainsByName(all, toMemberId('b').toUpperCase())).toHaveLength(1);
  expect(selectDrainsByName(all, 'all')).toHaveLength(3);
  expect(selectDrainsByName(all, 'nobody')).toEqual([]);
  expect(getDrainExitCode(selectDrainsByName(all, 'b'), false)).toBe(0);
  expect(getDrainExitCode(selectDrainsByName(all, 'a'), false)).toBe(1);
  expect(getDrainExitCode(all, true)).toBe(0);
  expect(getDrainExitCode(assessDrains(simulateView(20, () => ({ a: 'down', b: 'down', c: 'down' }))), true)).toBe(3);
});

test('the summary names the members that must stay up while a node is not ready', () => {
  const view = simulateView(20, () => ({ c: { node: { cordoned: false, ready: false } } }));
  expect(summarizeSafeToStop(view).text).toBe('Keep a and b up: the node of c is not ready.');
});
