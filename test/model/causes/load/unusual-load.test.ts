import { expect, test } from 'vitest';
import { makeWrites } from '../../../../lab/samples/samples.ts';
import { expectOnlyCause, makeView, type OnlyCauseCase, planAll, simulateSamples, simulateView } from '../views.ts';

test.each<OnlyCauseCase>([
  [
    'a client that writes furiously, seen without metrics too',
    60,
    planAll((at) => ({
      page: false,
      status: { revision: BigInt(900 + (at < 40 ? at * 20 : 800 + (at - 40) * 800)) },
    })),
    'runaway-writer cluster medium',
  ],
])('the only serious cause of %s', (_, seconds, plans, wanted) =>
  expectOnlyCause(simulateView(seconds, plans), wanted),
);

test.each([
  [196, /^Rollout of daemonsets/],
  [20, /^Write burst/],
])('a burst at 200 s after a change of a DaemonSet at %i s', (changedAt, headline) => {
  const plans = planAll((at) => ({ status: { revision: BigInt(900 + at * 2 + Math.max(0, at - 200) * 50) } }));
  const samples = simulateSamples(210, plans).map((sample, index) => {
    const pods = { resource: 'pods', writer: 'kubelet', puts: index * 2 > 200 ? 104 : 4, objects: 100 };
    const change = index * 2 === changedAt ? [{ resource: 'daemonsets', writer: 'kubectl', puts: 1 }] : [];
    return { ...sample, writes: makeWrites([pods, ...change]) };
  });
  expect(makeView(samples).causes).toMatchObject([{ cause: 'write-burst', headline: expect.stringMatching(headline) }]);
});
