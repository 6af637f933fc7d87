import { describe, expect, test } from 'vitest';
import { isDisruptive } from '../../../lab/oracle/judge.ts';
import { type MemberPlan, makeHostSample, makePage, startTimeMs, toMemberId } from '../../../lab/samples/samples.ts';
import { planRescue } from '../../../src/actions/model/rescue.ts';
import { formatStep } from '../../../src/model/core/step.ts';
import type { PortState } from '../../../src/model/sample/peer-port-sample.ts';
import { getDiagnosis } from '../../../src/model/summary/diagnosis.ts';
import { incidents, planFollower, planLeader } from './incidents.ts';
import { type MemberPlans, makePeersPage, makeView, simulateSamples, simulateView } from './views.ts';

test('only a certain cause advises a restart, a replacement or --without', () => {
  const causes = Object.values(incidents).flatMap((cases) => cases.flatMap((samples) => makeView(samples).causes));
  const disruptive = causes.filter(({ next }) => next.map(formatStep).some(isDisruptive));
  expect(disruptive.length).toBeGreaterThan(3);
  expect(disruptive.filter(({ confidence }) => confidence !== 'high').map(({ headline }) => headline)).toEqual([]);
});

describe('a silent member on a host that is up', () => {
  const status = {
    errors: [`memberID:${BigInt(`0x${toMemberId('a')}`)} alarm:NOSPACE `],
    dbSizeBytes: 2 ** 31,
    dbInUseBytes: 2 ** 30,
  };
  function describeAdvice(seconds: number, state: PortState): string {
    const samples = simulateSamples(seconds, (at) => ({
      a: { status },
      b: { status },
      c: at < 10 ? { status } : 'hung',
    }));
    const view = makeView(
      samples.map((sample) => {
        const peerPort = { at: sample.at, url: 'https://c:2380', state, clientState: state };
        return { ...sample, members: sample.members.map((one) => (one.status ? one : { ...one, peerPort })) };
      }),
    );
    return JSON.stringify([
      view.causes.map(({ headline, next }) => [headline, next.map(formatStep)]),
      planRescue(view),
    ]);
  }

  test('is possibly defragmenting, and gets time for that', () => {
    const advice = describeAdvice(40, 'answers');
    expect(advice).toMatch(/although its host is up.*on c: etcdoc check.*If it is defragmenting.*takes about 15s/);
    expect(advice).not.toMatch(/--without|rescue member|Restart/);
  });

  test.each([
    [40, 'silent'],
    [320, 'answers'],
  ] as const)('is not after %i s if its peer port is in the state %s', (seconds, state) => {
    expect(describeAdvice(seconds, state)).not.toContain('defragmenting');
    expect(describeAdvice(seconds, state)).toContain('--without c');
  });
});

test.each(['hung', 'down'] as const)('a member that is %s gets the steps while another one reboots', (c) => {
  const node = { cordoned: true };
  const plans: MemberPlans = (at) => ({
    b: at < 10 ? { node } : { node, status: false, page: false },
    c: at < 20 ? {} : c,
    d: {},
    e: {},
  });
  const { headline, do: steps, goOn } = getDiagnosis(simulateView(40, plans));
  expect(headline).toMatch(/^c is (not responding|down) while b reboots\.$/);
  expect(goOn?.text).toMatch(/^Bring c back/);
  expect(steps.map(formatStep).join()).not.toMatch(/\bb\b/);
});

test('a slow member without metrics is named while another one reboots', () => {
  const node = { cordoned: true };
  const plans: MemberPlans = (at) => {
    const linearizable = { at: startTimeMs + at * 1000, seconds: at < 20 ? 0.01 : 0.7 };
    return {
      a: { page: makePeersPage(at, { b: Number(at < 10), c: 1 }), linearizable },
      b: at < 10 ? { node } : { node, status: false, page: false },
      c: { page: false, linearizable, status: { rttSeconds: at < 20 ? 0.002 : 0.3 } },
    };
  };
  const { headline, do: steps } = getDiagnosis(simulateView(40, plans));
  expect(headline).toContain('c responds slowly');
  expect(steps.map(formatStep)[0]).toMatch(/^on c: etcdoc check/);
});

test('a replaced leader whose disk hangs gets the steps while another member reboots', () => {
  const node = { cordoned: true };
  const plans: MemberPlans = (at) => {
    const others = at < 24 ? {} : { status: { leaderId: toMemberId('c'), term: 3n } };
    const hung = at < 20 ? {} : { status: { raftIndex: 1020n, appliedIndex: 1020n } };
    return { a: hung, b: at < 10 ? { node } : { node, status: false, page: false }, c: others, d: others, e: others };
  };
  const { headline, do: steps, goOn } = getDiagnosis(simulateView(40, plans));
  expect(headline).toMatch(/^a has stored no new entry for \d+s while b reboots\.$/);
  expect(goOn?.text).toMatch(/^Bring a back/);
  expect(steps.map(formatStep)[0]).toMatch(/^on a: dmesg/);
});

test('lost entries are blamed on the MTU only once a retransmission should have got through', () => {
  const getHeadline = (seconds: number) =>
    simulateView(seconds, (at) => {
      const stored = Math.min(at, 20);
      const c = planFollower(at, stored, at === 0 ? 1 : (stored + (at - stored) / 20) / at);
      return { a: planLeader(at, at), b: planFollower(at, at), c };
    }).causes[0]?.headline;
  expect(getHeadline(28)).toMatch(/packets from the leader are lost/);
  expect(getHeadline(36)).toMatch(/MTU/);
});

test('a link that was just restored is not blamed on the MTU', () => {
  const { causes } = simulateView(60, (at) => {
    const received = at < 60 ? Math.min(at, 20) : 20.1;
    return {
      a: planLeader(at, at),
      b: planFollower(at, at),
      c: planFollower(at, Math.min(at, 20), received / (at || 1)),
    };
  });
  expect(causes[0]?.headline).toMatch(/packets from the leader are lost/);
});

test('equal flags withdraw the guess that the timeouts differ', () => {
  const samples = simulateSamples(20, (at) => ({
    c: { page: makePage(at, { etcd_server_leader_changes_seen_total: 1 + at / 2 }) },
  }));
  expect(getDiagnosis(makeView(samples)).headline).toContain('timeouts');
  const withFlags = samples.map((sample) => ({
    ...sample,
    members: sample.members.map((one) => ({ ...one, flags: {} })),
  }));
  expect(getDiagnosis(makeView(withFlags)).headline).toMatch(/^c: lost the leader/);
});

describe('packet loss', () => {
  const isSuspected = (seconds: number, getRtt: (at: number) => number, isOnMember = true) =>
    simulateView(seconds, (at) => ({
      a: isOnMember ? { host: makeHostSample(at) } : {},
      c: { status: { rttSeconds: getRtt(at) } },
    })).causes.some(({ cause }) => cause === 'slow-network');
  const lossy = (at: number) => (at < 40 && at % 6 === 2 ? 0.21 : 0.002);

  test('is suspected until the retransmissions stop', () => {
    expect([8, 40, 52].map((seconds) => isSuspected(seconds, lossy))).toEqual([false, true, false]);
  });

  function listHeadlines(
    seconds: number,
    getRetransmitted: (at: number) => number,
    plan = (_: number): MemberPlan => ({}),
  ) {
    const samples = simulateSamples(seconds, (at) => ({ a: { host: makeHostSample(at) }, c: plan(at) }));
    const measured = samples.map((sample, index) => {
      const tcp = { sent: 20, retransmitted: getRetransmitted(2 * index) };
      return { ...sample, members: sample.members.map((one) => (one.name === 'c' ? { ...one, tcp } : one)) };
    });
    return makeView(measured).causes.map(({ headline }) => headline);
  }
  const certain = ['The network between a and c loses packets.'];

  test('is certain while the kernel keeps retransmitting', () => {
    const getRetransmitted = (at: number) => (at >= 10 && at <= 20 ? 4 : 0);
    expect([12, 14, 32].map((seconds) => listHeadlines(seconds, getRetransmitted))).toEqual([[], certain, []]);
  });

  test('withdraws the guess that a slow member is starved', () => {
    const getRtt = (at: number) => [0.03, 0.34, 0.73, 0.54][(at / 2) % 4] ?? 0;
    const plan = (at: number): MemberPlan => ({ status: { rttSeconds: getRtt(at) }, page: false, error: 'timeout' });
    expect(listHeadlines(40, () => 0, plan)).toEqual(['c responds slowly: CPU starvation or a bad network.']);
    expect(listHeadlines(40, () => 4, plan)).toEqual(certain);
  });

  test('is ruled out if the kernel retransmits little or nothing', () => {
    const plan = (at: number) => ({ status: { rttSeconds: lossy(at) } });
    expect(listHeadlines(40, () => 0, plan)).toEqual([]);
    expect(listHeadlines(40, (at) => Number(at % 8 === 0))).toEqual([]);
  });

  test('is not suspected for a distant member, for other delays, or from a laptop', () => {
    expect(isSuspected(40, () => 0.21)).toBe(false);
    expect(isSuspected(40, (at) => (at * 0.0537) % 0.7)).toBe(false);
    expect(isSuspected(40, lossy, false)).toBe(false);
  });
});
