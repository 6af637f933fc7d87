import { test } from 'vitest';
import { expectOnlyCause, type OnlyCauseCase, planAll, simulateView } from '../views.ts';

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
