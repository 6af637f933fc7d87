import { describe, expect, test } from 'vitest';
import { removeMetrics } from '../../../lab/oracle/reduce-evidence.ts';
import { makeHostSample, sampleCluster, toMemberId } from '../../../lab/samples/samples.ts';
import { assessDrains, summarizeSafeToStop } from '../../../src/model/maintenance/can-drain.ts';
import { createMonitor, screenOptions } from '../../../src/model/monitor.ts';
import type { ClusterSample, ErrorCode, MemberSample } from '../../../src/model/sample/sample.ts';
import { getDiagnosis } from '../../../src/model/summary/diagnosis.ts';
import { type RebootSchedules, simulateReboots, toWallMs } from './rolling-reboot.ts';

/** The second of each node's last renewal. A node that is not listed has no such lease. */
type LastRenewals = Readonly<Record<string, number>>;

const alive = { a: Infinity, b: Infinity, c: Infinity };
const reboot = (cordoned: number) => ({
  cordoned,
  drained: cordoned + 2,
  down: cordoned + 10,
  back: cordoned + 20,
  uncordoned: cordoned + 30,
});

function withLeases(samples: readonly ClusterSample[], apiServers: LastRenewals, kubelets: LastRenewals = alive) {
  return samples.map((sample): ClusterSample => {
    const renewed = (last = Infinity) => Math.min(sample.at - (sample.at % 10_000), toWallMs(last));
    const leases = Object.entries(apiServers).map(([host, last]) => ({
      kind: 'apiserver' as const,
      host,
      renewedAt: renewed(last),
      seconds: 40,
    }));
    const members = sample.members.map((member) => ({
      ...member,
      node: member.node && { ...member.node, kubeletAt: renewed(kubelets[member.name]) },
    }));
    return { ...sample, members, controlPlane: { readAt: sample.at, leases } };
  });
}

function watch(samples: readonly ClusterSample[]) {
  const monitor = createMonitor(screenOptions);
  const view = samples.map(monitor.push).at(-1) ?? expect.fail();
  const { badge, headline, effect, goOn } = getDiagnosis(view);
  const drains = assessDrains(view);
  return {
    screen: `${badge.label} ${headline} | ${goOn ? `${goOn.word} ${goOn.text}` : summarizeSafeToStop(view).text}`,
    effect,
    answers: drains.map(({ answer }) => answer).join(' '),
    reasons: drains.map(({ reasons }) => reasons.join('; ')),
  };
}

describe('after the reboot of b', () => {
  const samples = simulateReboots(170, { b: reboot(10) });

  test.each([
    ['API server', withLeases(samples, { ...alive, b: 10 })],
    ['kubelet', withLeases(samples, alive, { b: 10 })],
  ])('a missing %s holds the others, but not b itself', (program, all) => {
    expect(watch(all.slice(0, 55)).screen).toContain(
      `MAINTENANCE etcd is back on b, but its ${program} is not back yet. | WAIT`,
    );
    expect(watch(all).screen).toMatch(new RegExp(`^DEGRADED .*STOP Keep a and c up: the ${program} of b is not back`));
    // The second one is a command that starts late.
    for (const seen of [all, all.slice(-4)]) expect(watch(seen).answers).toBe('no yes no');
  });

  test.each([
    ['holds the others', { x: Infinity, y: 10, z: Infinity }, 'ac', 'no yes no'],
    ['is not assumed while all are running', { x: Infinity, y: Infinity, z: Infinity }, 'abc', 'after yes yes'],
    ['is not assumed on a node that never had one', { x: Infinity, z: Infinity }, 'ac', 'after yes yes'],
    ['is not assumed if they run on other nodes', { x: Infinity, y: 10, z: Infinity }, 'pq', 'after yes yes'],
  ])('with other host names, a missing API server %s', (_, leases, addresses, answers) => {
    const late = withLeases(samples.slice(-4), leases).map((sample) => {
      const addressLeases = [...addresses].map(
        (host) => ({ kind: 'apiserver', host, renewedAt: sample.at, seconds: 40 }) as const,
      );
      return { ...sample, controlPlane: sample.controlPlane && { ...sample.controlPlane, addressLeases } };
    });
    expect(watch(late).answers).toBe(answers);
  });

  test.each<[string, readonly ClusterSample[]]>([
    ['a stacked control plane', withLeases(samples, alive)],
    ['etcd-only nodes', withLeases(samples, { x: Infinity, y: Infinity })],
    ['a single API server', withLeases(samples, { c: Infinity })],
    [
      'unreadable leases',
      samples.map((sample) => ({ ...sample, controlPlane: { readAt: sample.at, leases: [], problem: 'encrypted' } })),
    ],
    [
      'external etcd',
      withLeases(samples, { x: Infinity, y: 10 }).map((sample) => ({
        ...sample,
        members: sample.members.map(({ node, ...member }) => member),
      })),
    ],
  ])('the gate opens with %s', (_, all) => expect(watch(all).answers).toBe('after yes yes'));
});

test('the last API server is never approved, even if the others have no member', () => {
  const { answers, reasons } = watch(withLeases(simulateReboots(100, {}), { b: Infinity, x: 10 }));
  expect([answers, reasons[1]]).toEqual(['after no yes', 'it runs the last API server: the one on x is down']);
  expect(watch(withLeases(simulateReboots(200, {}), { a: Infinity, b: 10, c: 10 })).answers).toBe('no yes yes');
});

test('a host that refuses connections is booting for three minutes, and has failed after that', () => {
  const statusError = { kind: 'refused', code: 'port-closed', text: 'connection refused' } as const;
  const samples = simulateReboots(210, { b: { cordoned: 10, down: 20 } }).map((sample) => ({
    ...sample,
    members: sample.members.map((member) => (member.status ? member : { ...member, statusError })),
  }));
  expect(watch(samples.slice(0, 95)).screen).toMatch(/^MAINTENANCE b is rebooting as planned/);
  expect(watch(samples).screen).toMatch(/^AT RISK b is down, but its host is up\. \| STOP/);
});

const withoutPage = (code: ErrorCode): Partial<MemberSample> => {
  const error = { kind: 'timeout', code, text: 'timed out' } as const;
  return { metrics: undefined, metricsError: { ...error, attempts: [{ ...error, url: 'http://c:2381/metrics' }] } };
};

test.each([
  [0, '| GO Reboot b now.'],
  [60, '| WAIT drain-ready allows b, but'],
])('a metrics port that is firewalled from second %i does not close the gate', (from, line) => {
  const samples = simulateReboots(90, { b: { cordoned: 10, drained: 12 } }).map((sample, index) => ({
    ...sample,
    members: sample.members.map((member) =>
      member.name === 'c' && 2 * index >= from ? { ...member, ...withoutPage('connect-timeout') } : member,
    ),
  }));
  expect(watch(samples)).toMatchObject({ screen: expect.stringContaining(line), answers: 'wait yes wait' });
});

describe('b is not approved', () => {
  const drained = simulateReboots(40, { b: { cordoned: 10, drained: 12 } });

  test.each<[string, (member: MemberSample, second: number) => Partial<MemberSample>]>([
    ['c has not served a read yet', () => ({ linearizable: { at: toWallMs(20), seconds: 0.002 } })],
    ['c does not serve reads in time', () => ({ isReadOverdue: true })],
    ['c does not serve its metrics in time', (_, second) => (second < 30 ? {} : withoutPage('response-timeout'))],
    [
      'c is starved of CPU',
      ({ status, metrics }, second) => ({
        status: status && { ...status, rttSeconds: 0.9 },
        metrics: metrics && { ...metrics, seconds: 1.2 },
        host: makeHostSample(second, { busySeconds: 2, etcdWaitSeconds: 3, etcdTurns: 10, etcdThrottles: 9 }),
      }),
    ],
  ])('with %s', (reason, change) => {
    const changed = drained.map((sample, index) => ({
      ...sample,
      members: sample.members.map((member) =>
        member.name === 'c' ? { ...member, ...change(member, 2 * index) } : member,
      ),
    }));
    expect(watch(drained).screen).toContain('GO Reboot b now.');
    expect(watch(changed)).toMatchObject({
      screen: expect.stringContaining('| WAIT'),
      reasons: { 1: expect.stringContaining(reason) },
    });
  });
});

test('no answer relies on a voter that keeps dropping out', () => {
  const isAway = (second: number) => second % 40 >= 10 && second % 40 < 20 && second < 100;
  const samples = Array.from({ length: 70 }, (_, index) =>
    sampleCluster(2 * index, isAway(2 * index) ? { c: 'hung' } : {}),
  );
  expect(watch(samples)).toMatchObject({
    screen: expect.stringContaining('c is back, but keeps'),
    answers: 'no no yes',
  });
});

test('a link between followers that cannot be seen is named before the leader goes down', () => {
  const samples = simulateReboots(80, { a: { cordoned: 70, drained: 72 } });
  const { screen } = watch(samples.map((sample) => removeMetrics(sample, ({ name }) => name === 'a')));
  expect(screen).toMatch(/Move the leader off a, and wait for YES: .*b and c/);
});

describe('progress', () => {
  const schedules: RebootSchedules = { b: reboot(10), c: reboot(110) };

  test('does not count a reboot in a gap between samples', () => {
    const samples = simulateReboots(156, schedules).filter(({ at }) => at < toWallMs(100) || at > toWallMs(150));
    expect(watch(samples).screen).toMatch(/^MAINTENANCE b is done\./);
  });

  test('counts a node that needed no restart, and says so', () => {
    const all = { ...schedules, c: { cordoned: 110, drained: 112, uncordoned: 120 }, a: reboot(130) };
    expect(watch(simulateReboots(126, all)).screen).toContain('GO Move the leader before you take down a');
    expect(watch(simulateReboots(170, all, { handsOver: 134 })).screen).toContain(
      'DONE No node is left, but c was uncordoned without a restart.',
    );
  });

  test.each([{}, { b: { cordoned: 102, drained: 104, uncordoned: 110 } }])(
    'names --release for a leftover lock',
    (earlier) => {
      const reservation = { action: 'drain-ready', by: 'laptop', since: toWallMs(100), memberId: toMemberId('b') };
      const samples = simulateReboots(120, earlier).map((sample, index) =>
        index < 50 ? sample : { ...sample, reservation },
      );
      expect(watch(samples).screen).toContain('b holds the maintenance lock.');
      expect(watch(samples).effect).toContain('etcdoc drain-ready b --release');
    },
  );
});
