import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { type MemberPlan, makePage, sampleCluster, toMemberId } from '../../../lab/samples/samples.ts';
import { listAboveInfo, watchSamples } from '../../../lab/samples/watch-recording.ts';
import { readSamples } from '../../../src/collector/recording/read-samples.ts';
import { createWitnessTracker } from '../../../src/model/history/witness-tracker.ts';
import { listDrains } from '../../../src/model/maintenance/can-drain.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import { getAccess } from '../../../src/model/sample/access.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';
import { getDiagnosis } from '../../../src/model/summary/diagnosis.ts';
import type { ClusterView } from '../../../src/model/view/view.ts';
import { defaultLayout, faults, watchPrivateLayout } from '../private-layout.ts';

const anyLayout = fc.record({
  size: fc.constantFrom(3 as const, 5 as const, 7 as const),
  local: fc.constantFrom('a' as const, 'b' as const),
  intervalSeconds: fc.constantFrom(1, 2),
  heartbeatMs: fc.constantFrom(100, 500),
  phases: fc.array(
    fc.integer({ min: 0, max: 99 }).map((share) => share / 100),
    { minLength: 1, maxLength: 28 },
  ),
});

const getLabel = (view: ClusterView) => getDiagnosis(view).badge.label;
const askGate = (view: ClusterView | undefined, name: string) =>
  (view && listDrains(view).find(({ label }) => label === name)) ?? expect.fail(name);

describe('members with private client ports', () => {
  test('are healthy on every poll, and no peer port is probed once the counters suffice', async () => {
    const property = fc.property(anyLayout, (layout) => {
      const polls = watchPrivateLayout(layout, 30);
      expect(new Set(polls.map(({ view }) => getLabel(view)))).toEqual(new Set(['HEALTHY']));
      expect(polls.filter(({ seconds, probes }) => seconds > 14 && probes > 0)).toHaveLength(0);
    });
    await fc.assert(property, { numRuns: 25 });
  });

  test('a dead one is named within 15 seconds, and no other is', async () => {
    const anyFault = fc.record({
      kind: fc.constantFrom(...faults.slice(0, 3)),
      at: fc.integer({ min: 0, max: 200 }).map((tenths) => tenths / 10),
    });
    const property = fc.property(anyLayout, anyFault, (layout, fault) => {
      for (const { seconds, view } of watchPrivateLayout({ ...layout, fault }, fault.at + 20)) {
        const down = view.members.filter(({ level }) => level === 'critical').map(({ label }) => label);
        expect(seconds < fault.at + 15 && down.length === 0 ? ['c'] : down, `at ${seconds}s`).toEqual(['c']);
      }
    });
    await fc.assert(property, { numRuns: 40 });
  });

  test('without any counters, the peer ports decide', () => {
    const hidden: MemberPlan = { status: false, page: false };
    const sample = sampleCluster(0, { a: { page: false }, b: hidden, c: hidden });
    const { listen, judge } = createWitnessTracker();
    const members = listen(sample.members, () => true).map((member) => ({
      ...member,
      peerPort: { at: sample.at, url: '', state: member.name === 'c' ? 'unreachable' : 'answers' } as const,
    }));
    expect(judge({ ...sample, members }).members.map(getAccess)).toEqual(['api-only', 'indirect', 'down']);
  });

  test.each(faults)('the leader gives no yes that relies on a member which is %s', (kind) => {
    const polls = watchPrivateLayout({ ...defaultLayout, fault: { kind, at: 70 } }, 100);
    const approved = polls.filter(({ view }) => askGate(view, 'b').answer === 'yes').map(({ seconds }) => seconds);
    expect(approved.filter((seconds) => seconds !== 70)).toEqual([60, 62, 64, 66, 68]);
  });

  test('a follower names the leader as the host on which to ask', () => {
    const { view } = watchPrivateLayout({ ...defaultLayout, local: 'b' }, 70).at(-1) ?? {};
    expect(askGate(view, 'b')).toMatchObject({ answer: 'unknown', brief: 'ask on the leader a' });
    expect(askGate(view, 'c').answer).toBe('yes');
  });

  test.each([
    [false, 'yes'],
    [true, 'unknown'],
  ])("the page of the leader's daemon (unverified: %s) gives a follower the answer %s", (isUnverified, answer) => {
    const onLeader = watchPrivateLayout(defaultLayout, 70);
    const addPage = (sample: ClusterSample, seconds: number): ClusterSample => {
      const page = onLeader.find((poll) => poll.seconds === seconds)?.view.members[0]?.sample.metrics ?? expect.fail();
      const metrics = { ...page, relay: { from: page.from, everySeconds: 2, isUnverified } };
      return { ...sample, members: sample.members.map((one) => (one.name === 'a' ? { ...one, metrics } : one)) };
    };
    const { view } = watchPrivateLayout({ ...defaultLayout, local: 'b' }, 70, addPage).at(-1) ?? {};
    expect(askGate(view, 'b').answer).toBe(answer);
  });

  /** The API server on c has no Node object. It last renews at `lastSeconds`, and has no lease if that is undefined. */
  const addApiServers = (lastSeconds: number | undefined) => (sample: ClusterSample, seconds: number) => {
    const leases = [...(lastSeconds === undefined ? 'ab' : 'abc')].map((host) => {
      const ago = host === 'c' ? Math.max(0, seconds - (lastSeconds ?? 0)) : 0;
      return { kind: 'apiserver', host, renewedAt: sample.at - (ago || seconds % 10) * 1000, seconds: 40 } as const;
    });
    return { ...sample, controlPlane: { readAt: sample.at, leases, isOnEveryMember: true } };
  };

  test.each([
    ['runs', Infinity, 'b', 'yes', undefined],
    ['stopped 30 seconds ago', 40, 'a', 'unknown', 'write-evidence'],
    ['stopped a minute ago', 10, 'a', 'wait', 'node-not-ready'],
    ['never ran', undefined, 'a', 'no', 'node-not-ready'],
  ] as const)('the gate counts on a member whose API server %s', (_, lastSeconds, local, answer, id) => {
    const { view } = watchPrivateLayout({ ...defaultLayout, local }, 70, addApiServers(lastSeconds)).at(-1) ?? {};
    const drain = askGate(view, 'b');
    expect([drain.answer, drain.blockers[0]?.id]).toEqual([answer, id]);
  });
});

describe('recordings of k0s from 0.18.0', () => {
  const watch = (name: string) => watchSamples(readSamples(`test/fixtures/recordings/k0s/${name}.ndjson.gz`), 'screen');

  test('a healthy cluster raises nothing', async () => {
    expect(listAboveInfo(await watch('healthy'), () => true)).toEqual([]);
  });

  test('a full database leads to rescue nospace', async () => {
    const view = (await watch('nospace')).views.at(-1) ?? expect.fail();
    expect(getDiagnosis(view).do[0]).toMatchObject({ command: expect.stringContaining('rescue nospace') });
  });

  test('the loss of two hosts is a loss of quorum within 15 seconds', async () => {
    const { views } = await watch('quorum-lost');
    const lastWrite = views.findLast(({ revision }) => revision !== views.at(-1)?.revision) ?? expect.fail();
    const lost = views.filter(({ quorum }) => quorum.state === 'lost');
    expect(lost).toEqual(views.slice(-lost.length));
    expect((lost[0]?.at ?? Infinity) - lastWrite.at).toBeLessThan(15_000);
  });
});

describe('a member that rejects our certificate', () => {
  const rejects: MemberPlan = { status: false, page: false, error: 'tls', errorCode: 'client-ca-unknown' };
  function judgeCluster(others: Readonly<Record<string, MemberPlan>>, links: number) {
    const toLink = (name: string) => [`etcd_network_active_peers{Remote="${toMemberId(name)}"}`, links];
    const page = makePage(0, Object.fromEntries([...'abc'].map(toLink)));
    const sample = sampleCluster(0, { a: { page }, b: { page }, ...others });
    const { listen, judge } = createWitnessTracker();
    return createMonitor({ windowSeconds: 60 }).push(
      judge({ ...sample, members: listen(sample.members, () => false) }),
    );
  }

  test.each([
    ['is not at fault if most members do', { b: rejects, c: rejects }, 1, 'NOAPI'],
    ['has a fault of its own if the others accept it', { c: rejects }, 1, 'WARN'],
    ['is down if its peers have lost it too', { c: rejects }, 0, 'DOWN'],
  ])('%s', (_, others, links, health) => {
    expect(judgeCluster(others, links).members.at(-1)?.health).toBe(health);
  });
});
