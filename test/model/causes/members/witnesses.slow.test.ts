import { describe, expect, test } from 'vitest';
import { type MemberPlan, makeHostSample, makePage, startTimeMs, toMemberId } from '../../../../lab/samples/samples.ts';
import { formatStep } from '../../../../src/model/core/step.ts';
import type { EtcdProcess } from '../../../../src/model/sample/host-sample.ts';
import type { ClusterSample, ErrorCode } from '../../../../src/model/sample/sample.ts';
import { changeMember } from '../cases/witnesses.ts';
import {
  makePeersPage,
  makeView,
  planAll,
  replayForDistributions,
  simulateSamples,
  simulateView,
  summarizeFirstCause,
  summarizeFirstCauseOf,
} from '../views.ts';

const makeFailingMember = (errorCode: ErrorCode, rest: MemberPlan = {}): MemberPlan => ({
  status: false,
  error: errorCode === 'connect-timeout' ? 'timeout' : 'refused',
  errorCode,
  page: false,
  ...rest,
});

/** What a peer of c reports. Its kubelet renews its lease. */
const makePeer = (at: number, active: number, bytes: number, disconnects = 0): MemberPlan => ({
  node: { kubeletAt: startTimeMs + at * 1000 },
  page: makePage(at, {
    [`etcd_network_active_peers{Local="x",Remote="${toMemberId('c')}"}`]: active,
    [`etcd_network_peer_received_bytes_total{From="${toMemberId('c')}"}`]: bytes,
    [`etcd_network_disconnected_peers_total{Local="x",Remote="${toMemberId('c')}"}`]: disconnects,
  }),
});

const simulateMemberC = (seconds: number, c: (at: number) => MemberPlan, of = (at: number) => makePeer(at, 0, 0)) =>
  simulateSamples(seconds, (at) => ({ a: of(at), b: of(at), c: c(at) }));

describe('a member that still sends to its peers', () => {
  test.each(['no-route', 'connect-timeout', 'port-closed'] as const)('is behind a firewall on %s', (code) => {
    for (const seconds of [2, 40])
      expect(
        summarizeFirstCauseOf(
          simulateMemberC(
            seconds,
            () => makeFailingMember(code),
            (at) => makePeer(at, 0, 1300 * at),
          ),
        ),
      ).toEqual([
        'c is running, but accepts no connections on 2379 and 2380.',
        'Allow TCP ports 2379 and 2380 in the firewall or security group of c',
      ]);
  });

  test('has only its client port blocked if its peers are connected', () =>
    expect(
      summarizeFirstCauseOf(
        simulateMemberC(
          20,
          () => makeFailingMember('connect-timeout'),
          (at) => makePeer(at, 1, 1300 * at),
        ),
      )[0],
    ).toBe('c is running, but accepts no connections from here on 2379.'));

  test.each<[string, ClusterSample[]]>([
    [
      'is starting',
      simulateMemberC(
        40,
        () => makeFailingMember('no-route'),
        (at) => makePeer(at, 0, at < 40 ? 0 : 500),
      ),
    ],
    [
      'ran between two samples',
      simulateMemberC(
        2,
        () => makeFailingMember('port-closed'),
        (at) => makePeer(at, 0, 100 * at, at),
      ),
    ],
    [
      'is stopping',
      simulateMemberC(
        24,
        (at) => (at < 10 ? {} : makeFailingMember('port-closed')),
        (at) => makePeer(at, 1, 100 * at),
      ),
    ],
    [
      'is booting after a power cut',
      simulateMemberC(
        46,
        (at) => (at < 10 ? {} : makeFailingMember(at < 40 ? 'no-route' : 'port-closed')),
        (at) => makePeer(at, 1, Math.min(at, 8)),
      ),
    ],
  ])('is not blamed on the network if it %s', (_, samples) =>
    expect(makeView(samples).causes.map(({ cause }) => cause)).not.toContain('partition'),
  );
});

describe('the node of an unreachable member', () => {
  const makeRenewingNode = (at: number) => ({ node: { kubeletAt: startTimeMs + at * 1000 } });

  test.each<[string, (at: number) => MemberPlan]>([
    ['c is unreachable.', () => makeFailingMember('no-route')],
    ['c is unreachable: its host is off or disconnected.', () => makeFailingMember('no-route', makeRenewingNode(-60))],
    ['c is unreachable, although its host is up.', (at) => makeFailingMember('no-route', makeRenewingNode(at))],
    ['c is unreachable.', () => makeFailingMember('connect-timeout', makeRenewingNode(-60))],
    ['c is down, but its host is up.', (at) => makeFailingMember('port-closed', makeRenewingNode(at))],
    ['c is unreachable: this host forbids the connection.', () => makeFailingMember('connect-forbidden')],
    // The kubelet outlived etcd during a shutdown.
    [
      'c is unreachable.',
      (at) => makeFailingMember(at < 14 ? 'port-closed' : 'no-route', makeRenewingNode(Math.min(at, 12))),
    ],
  ])('decides the wording: %s', (headline, c) =>
    expect(summarizeFirstCauseOf(simulateMemberC(20, c))[0]).toBe(headline),
  );

  test('is missing, so the member is to be removed', () => {
    const controlPlane = { readAt: startTimeMs, leases: [], roleNodes: { role: 'control-plane', names: ['a', 'b'] } };
    const samples = simulateMemberC(4, () => makeFailingMember('no-route')).map((sample) => ({
      ...sample,
      controlPlane,
    }));
    const [headline, step] = summarizeFirstCauseOf(changeMember(samples, 'c', { nodeProblem: 'none' }));
    expect(headline).toBe('c is down and has no Kubernetes node, but is still an etcd member.');
    expect(step).toMatch(/^to remove the member.* rescue member c/);
    expect(summarizeFirstCauseOf(changeMember(samples, 'c', { nodeProblem: 'none', nodePending: true }))[0]).toMatch(
      /is unreachable\./,
    );
  });
});

describe('a local process', () => {
  const local = (at: number, state: EtcdProcess['state']): MemberPlan => ({
    status: false,
    page: false,
    error: 'timeout',
    host: makeHostSample(at, {}, { etcdProcess: { pid: 77, state } }),
  });

  test.each(['hung', {}] as const)('that is stopped is named, with the others %o', (others) =>
    expect(summarizeFirstCause(simulateView(20, (at) => ({ a: others, b: others, c: local(at, 'stopped') })))).toEqual([
      'c is frozen: its process (pid 77) is stopped.',
      'on c: kill -CONT 77  # resumes it',
    ]),
  );

  test('is not pinged, and its error stays the same while the polls rotate through its addresses', () => {
    const samples = simulateSamples(20, (at) => ({ c: local(at, 'running') })).flatMap((sample, index) =>
      changeMember([sample], 'c', { statusError: { kind: 'timeout', text: index % 2 ? '127.0.0.1' : '10.0.0.3' } }),
    );
    const [before, after] = [samples.slice(0, -1), samples].map((part) => makeView(part).causes[0]);
    expect(after?.why).toEqual(before?.why);
    expect(after?.next.map(formatStep).join()).not.toContain('ping');
  });
});

test('each error code has its own conclusion if no member responds', () =>
  expect(
    simulateView(
      4,
      planAll(() => makeFailingMember('no-route')),
    ).causes[0]?.why[0],
  ).toMatch(/^there is no route/));

test('a member that loses its peers while it shuts down does not get another member blamed', () => {
  const { causes, findings } = simulateView(20, (at) => {
    const active = at < 20 ? 1 : 0;
    return {
      a: { page: makePeersPage(at, { c: active }) },
      b: { page: false },
      c: { page: makePeersPage(at, { a: active }) },
    };
  });
  expect(causes.map(({ cause }) => cause)).not.toContain('partition');
  expect(findings.filter(({ severity }) => severity !== 'info')).toEqual([]);
});

test.each([
  ['kubeadm', 'Find out why the kubelet does not restart etcd on c'],
  ['talos', 'Find out why Talos does not restart etcd on c'],
  ['rke2', 'on c: systemctl restart rke2-server --no-block'],
  ['k3s', 'on c: systemctl start k3s --no-block'],
  ['debian', 'on c: systemctl start etcd'],
] as const)('on %s the first step fits who runs etcd', (distribution, step) =>
  expect(
    summarizeFirstCause(
      replayForDistributions(simulateMemberC(4, () => makeFailingMember('port-closed')))(distribution),
    )[1],
  ).toBe(step),
);

test('a local member that has lost all other hosts does not declare them down', () => {
  const summarizeWithoutPeers = (c: MemberPlan) =>
    summarizeFirstCauseOf(
      simulateSamples(20, () => ({ a: makeFailingMember('no-route'), b: makeFailingMember('no-route'), c })),
    );
  const leaderless = { status: { leaderId: undefined } };
  expect(summarizeWithoutPeers({ ...leaderless, host: makeHostSample(0) })).toEqual([
    'c has no quorum: this host is cut off, or the other voters are down.',
    expect.stringMatching(/^on another voter: etcdoc check/),
  ]);
  expect(summarizeWithoutPeers(leaderless)[0]).toMatch(/^Quorum is lost/);
});

test('the local log explains a member that is cut off', () => {
  const finding = { kind: 'peer-tls', severity: 'warning', summary: 'peer certificate rejected', periods: 12 } as const;
  const samples = simulateSamples(30, (at) => (at < 4 ? {} : { c: { status: { leaderId: undefined } } })).map((one) => {
    const times = { firstAt: one.at - 50_000, lastAt: one.at };
    const warning = {
      memberId: toMemberId('a'),
      count: 99,
      text: 'x509',
      title: finding.summary,
      advice: 'Reissue it.',
    };
    return { ...one, diagnostics: { warnings: [{ ...warning, finding: { ...finding, ...times } }] } };
  });
  expect(summarizeFirstCauseOf(samples)).toEqual([
    'c cannot connect to its peers: peer certificate rejected.',
    'Reissue it.',
  ]);
});
