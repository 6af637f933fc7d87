import { describe, expect, test } from 'vitest';
import { type MemberPlan, makeMember, makePage, startTimeMs, toMemberId } from '../../../../lab/samples/samples.ts';
import { addConfiguredMember } from '../../../../src/etcd/host/configured-member.ts';
import { formatStep } from '../../../../src/model/core/step.ts';
import type { PeerPortSample } from '../../../../src/model/sample/peer-port-sample.ts';
import type { ClusterSample } from '../../../../src/model/sample/sample.ts';
import { getDiagnosis } from '../../../../src/model/summary/diagnosis.ts';
import { listHeadlines, silent, simulateRestart } from '../cases/member-starting.ts';
import { makePeerPort, makeUnlistedSamples, makeWaitingPort, withPorts } from '../cases/peer-ports.ts';
import { listSeriousCauses, makePeersPage, makeView, simulateSamples, simulateView } from '../views.ts';

test('a member that never joined is compared before it is started', () => {
  const c = { status: false, page: false, clientUrls: [] } as const;
  const steps = simulateView(30, () => ({ c })).causes[0]?.do.map(formatStep);
  expect(steps?.[0]).toMatch(/^on c: etcdoc rescue quorum/);
  expect(steps?.join()).not.toContain('Start etcd');
});

const getHealthOfMemberC = (samples: readonly ClusterSample[]) =>
  makeView(samples).members.find(({ label }) => label === 'c')?.health;

const makeWaitingMember = (at: number): MemberPlan => ({
  status: false,
  error: 'timeout',
  page: makePage(at, { etcd_server_has_leader: 0, etcd_server_leader_changes_seen_total: 0 }),
});

describe('an unresponsive member', () => {
  test.each<[string, PeerPortSample, string]>([
    ['serves its peers alone', makeWaitingPort('c'), 'STARTING'],
    ['is silent on both ports', { ...makeWaitingPort('c'), state: 'silent', certificate: undefined }, 'HUNG'],
    ['speaks on both ports, as one whose disk hangs', { ...makePeerPort('c'), clientState: 'answers' }, 'HUNG'],
  ])('and %s', (_, port, health) => expect(getHealthOfMemberC(withPorts(silent, { c: port }))).toBe(health));

  test.each([
    ['down', 'not-catching-up'],
    ['hung', 'member-hung'],
  ] as const)('that is connected to its peers and was %s at first is %s', (first, cause) => {
    const connected = simulateSamples(20, (at) => ({
      a: { page: makePeersPage(at, { c: 1 }) },
      b: { page: makePeersPage(at, { c: 1 }) },
      c: at === 0 ? first : 'hung',
    }));
    expect(makeView(withPorts(connected, { c: makeWaitingPort('c') })).causes[0]?.cause).toBe(cause);
  });

  test('is detected as starting from metrics alone if it has never seen a leader', () => {
    expect(listHeadlines(simulateSamples(20, (at) => ({ c: makeWaitingMember(at) })))).toEqual([
      'c is waiting for its peers.',
    ]);
  });

  test('is info during a normal start, and critical if it persists', () => {
    expect(listHeadlines(simulateRestart(24, { c: makeWaitingPort('c') }))).toEqual([]);
    expect(listHeadlines(simulateRestart(32, { c: makeWaitingPort('c') }))).toEqual([
      'c accepts connections, but does not serve clients yet.',
    ]);
  });

  test('does not hide another one that is down', () => {
    const both = simulateSamples(40, () => ({ a: { status: { leaderId: undefined } }, b: 'down', c: 'hung' }));
    expect(
      listSeriousCauses(makeView(withPorts(both, { c: makeWaitingPort('c') }))).map(({ cause }) => cause),
    ).toContain('quorum-lost');
  });
});

describe('without a member list', () => {
  test('names the member that is back and advises starting the others', () => {
    const diagnosis = getDiagnosis(
      makeView(makeUnlistedSamples({ a: makeWaitingPort('a'), b: 'refused', c: 'refused' })),
    );
    expect(diagnosis).toMatchObject({ headline: 'a:2379 is waiting for its peers.', others: [] });
    expect(diagnosis.do[0]).toBe('Start etcd on b:2379 and c:2379 with their existing data directories');
  });

  test.each([
    [{ name: 'cp-2', peerUrl: 'https://192.0.2.2:2380' }, 'cp-2', '192.0.2.2'],
    [undefined, '127.0.0.1:2379', 'HOST'],
  ])('never sends the other members to a loopback address: %j', (member, name, host) => {
    const peerPort = { ...makeWaitingPort('a'), url: 'https://127.0.0.1:2380' };
    const samples = makeUnlistedSamples({ a: peerPort }).map((sample) => {
      const endpoints = sample.endpoints.map((entry) => ({ ...entry, endpoint: 'https://127.0.0.1:2379' }));
      return addConfiguredMember({ ...sample, endpoints }, { member });
    });
    const view = makeView(samples);
    expect(getDiagnosis(view).headline).toBe(`${name} is waiting for its peers.`);
    expect(getDiagnosis(view).do.map(formatStep).join()).toContain(`from the other members: nc -vz ${host} 2380`);
  });

  test('a lack of response is ambiguous by itself', () => {
    expect(getDiagnosis(makeView(makeUnlistedSamples({ a: 'silent' }))).why[0]).toMatch(/frozen or waiting/);
  });

  test.each([[makeWaitingMember(0)], [{ status: false, error: 'timeout' }]] as const)(
    'a member id is never used as a host',
    (plan) => {
      const samples = makeUnlistedSamples({ a: 'silent', b: 'refused' }).map((sample) => ({
        ...sample,
        members: [{ ...makeMember('a', plan, sample.mono), name: '', peerUrls: [], endpoint: 'http://a:2381/metrics' }],
      }));
      const steps = listSeriousCauses(makeView(samples)).flatMap(({ next }) => next.map(formatStep));
      expect(steps.length).toBeGreaterThan(0);
      expect(steps.join('\n')).not.toContain(toMemberId('a').slice(0, 8));
    },
  );
});

test.each([
  [undefined, 'https://c:PORT'],
  ['https://new:2380', 'https://new:2380'],
])('a refusing peer address is reported on the first sample, and found at %s', (foundAt, url) => {
  const lost = { page: makePeersPage(0, { c: 0 }) };
  const port: PeerPortSample = { at: startTimeMs, url: 'https://c:2380', state: 'refuses', foundAt };
  const [cause] = listSeriousCauses(
    makeView(
      withPorts(
        simulateSamples(0, () => ({ a: lost, b: lost })),
        { c: port },
      ),
    ),
  );
  expect(cause?.headline).toMatch(/^c is running but (?:not listening on its peer URL|its peer URL refuses)/);
  expect(cause?.next.map(formatStep).join('\n')).toContain(`member update ${toMemberId('c')} --peer-urls=${url} `);
});
