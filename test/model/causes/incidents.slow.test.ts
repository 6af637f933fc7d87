import { expect, test } from 'vitest';
import type { CauseId } from '../../../src/model/view/cause.ts';
import { incidents } from './incidents.ts';
import { makeView } from './views.ts';

const printed = Object.entries(incidents).map(([id, all]) => {
  const found = all.flatMap((samples) => makeView(samples).causes.find(({ cause }) => cause === id) ?? []);
  return { id: id as CauseId, incidents: all.length, found };
});

test('each incident produces its cause', () => {
  expect(printed.filter(({ found, incidents: all }) => found.length < all).map(({ id }) => id)).toEqual([]);
});

test('warnings about what not to do are not pasteable commands', () => {
  const warnings = printed.flatMap(({ found }) => found.flatMap(({ dont }) => dont ?? []));
  expect(warnings.length).toBeGreaterThan(10);
  expect(warnings.filter((text) => /: (?:\w+=\S+ )*[a-z]+ -/.test(text))).toEqual([]);
});

test('stalled replication reports lost traffic only if traffic is lost', () => {
  const [lost, arrived] = incidents['entries-not-stored'].slice(0, 2).map((samples) => makeView(samples).causes[0]);
  expect(lost?.evidence.join()).toMatch(/, but only \S+ arrive/);
  expect(arrived?.evidence.join()).toMatch(/, and \S+ arrive/);
});
