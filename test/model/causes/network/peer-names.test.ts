import { expect, test } from 'vitest';
import { simulateUnresolvedNames } from '../cases/witnesses.ts';
import { makeView, summarizeFirstCauseOf } from '../views.ts';

test('a peer name that does not resolve is the cause, unless it is possibly only unknown here', () => {
  expect(summarizeFirstCauseOf(simulateUnresolvedNames({ names: ['c'], isConclusive: true }))[0]).toBe(
    'The peer name of c does not resolve.',
  );
  expect(makeView(simulateUnresolvedNames({ names: ['a', 'b', 'c'], isConclusive: false })).causes[0]?.cause).toBe(
    'member-hung',
  );
});
