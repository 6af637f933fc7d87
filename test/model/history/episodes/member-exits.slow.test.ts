import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { type MemberPlan, makePage, toMemberId } from '../../../../lab/samples/samples.ts';
import { createMonitor } from '../../../../src/model/monitor.ts';
import type { ClusterSample } from '../../../../src/model/sample/sample.ts';
import { getDiagnosis } from '../../../../src/model/summary/diagnosis.ts';
import { refusingMember, withLostPeer } from '../../causes/cases/member-down.ts';
import { makeView, simulateSamples } from '../../causes/views.ts';
import { toStepTexts } from '../../steps.ts';

const killedAt = 10;
const activePeer = { [`etcd_network_active_peers{Local="x",Remote="${toMemberId('c')}"}`]: 1 };
const makeConnectedPeer = (at: number, times = 0) => withLostPeer(at, 'c', times, activePeer);
const makeRunningMember = (at: number): MemberPlan => ({ status: { connectedMono: 1 }, page: makePage(at) });

/** What a poll of the killed member can return on a busy host. */
const polls = {
  refused: refusingMember,
  timeout: { ...refusingMember, error: 'timeout' },
  reset: { ...refusingMember, error: 'reset' },
  'late status': { ...makeRunningMember(killedAt), page: false },
  'late page': { ...makeRunningMember(killedAt), status: false },
} satisfies Record<string, MemberPlan>;

type Poll = keyof typeof polls;
/** How a peer reports the exit: disconnects so far, `connected` before it has noticed, or `no page`. */
type Report = number | 'connected' | 'no page';

/** c is killed and never starts again. Each list covers the samples from the kill on, and its last item repeats. */
function simulateKill(c: readonly Poll[], a: readonly Report[], b: readonly Report[]): ClusterSample[] {
  return simulateSamples(44, (at) => {
    if (at < killedAt) return { a: makeConnectedPeer(at), b: makeConnectedPeer(at), c: makeRunningMember(at) };
    const pick = <T>(items: readonly T[]): T => items[Math.min((at - killedAt) / 2, items.length - 1)] as T;
    const toPlan = (report: Report): MemberPlan => {
      if (report === 'no page') return { page: false };
      return report === 'connected' ? makeConnectedPeer(at) : withLostPeer(at, 'c', report);
    };
    return { a: toPlan(pick(a)), b: toPlan(pick(b)), c: polls[pick(c)] };
  });
}

function expectOneExit(samples: readonly ClusterSample[]): void {
  const monitor = createMonitor({ windowSeconds: 60 });
  const diagnoses = samples.map((sample) => getDiagnosis(monitor.push(sample)));
  for (const { headline, why } of diagnoses)
    expect([headline, ...why].join()).not.toMatch(/crash-loop|keeps restarting|exited \d+ times|opened and closed/);
  expect(diagnoses.at(-1)?.headline).toBe('c is down.');
  expect(toStepTexts(diagnoses.at(-1)?.do)[0]).toMatch(/^Start etcd on c/);
}

test.each<[string, Poll[], Report[], Report[]]>([
  ['a peer counts the exit twice', ['refused'], ['connected', 2], [1]],
  ['a peer counts it again in the next sample', ['refused'], [1, 2], [1]],
  ['a page has the lost link before the counter', ['refused'], [0, 1], [0, 1]],
  ['only the slower peer has a page', ['refused'], [1, 'no page', 1], ['connected', 'connected', 1]],
  ['a peer returns an outdated page', ['refused'], [1, 1, 'connected', 1], [1, 1, 'no page', 1]],
  ['refusals and timeouts alternate', Array(15).fill(['refused', 'timeout']).flat().slice(0, 11), [1], [1]],
  ['replies arrive late', ['refused', 'late status', 'refused', 'late status', 'refused'], [1], [1]],
])('one kill is one exit if %s', (_, c, a, b) => expectOneExit(simulateKill(c, a, b)));

test('one kill is one exit in any mix of late and failed polls', async () => {
  const poll = fc.constantFrom(...(Object.keys(polls) as Poll[]));
  const reports = fc
    .tuple(fc.nat(3), fc.integer({ min: 1, max: 3 }), fc.array(fc.boolean(), { minLength: 6, maxLength: 6 }))
    .map(([delay, times, gaps]): Report[] => [
      ...gaps.map((hasGap, index): Report => {
        if (hasGap) return 'no page';
        return index < delay ? 'connected' : times;
      }),
      times,
    ]);
  await fc.assert(
    fc.property(fc.array(poll, { maxLength: 6 }), reports, reports, (c, a, b) =>
      expectOneExit(simulateKill([...c, 'refused'], a, b)),
    ),
    { numRuns: 40 },
  );
});

test('a peer that connects again shows a second start, and starting etcd remains the first step', () => {
  const samples = simulateSamples(24, (at) => {
    const times = Number(at >= killedAt) + Number(at >= 22);
    const peer = at < killedAt || at === 20 ? makeConnectedPeer(at, times) : withLostPeer(at, 'c', times);
    return { a: peer, b: peer, c: at < killedAt ? makeRunningMember(at) : refusingMember };
  });
  const diagnosis = getDiagnosis(makeView(samples));
  expect(diagnosis.headline).toBe('c is down.');
  expect(toStepTexts(diagnosis.do)[0]).toMatch(/^Start etcd on c/);
});
