import { expect, test } from 'vitest';
import { paneIds } from '../../../src/model/view/pane-ids.ts';
import { paneList } from '../../../src/ui/registry.ts';
import { makeScreen } from '../make-screen.ts';

test('each digit has one pane', () => {
  expect(paneList.flatMap(({ digit }) => digit ?? []).join('')).toBe('1234567890');
});

test('the ids of the panes are up to date: npm run generate', () => {
  expect(paneIds).toEqual(paneList.map(({ id }) => id));
});

test('a pane that has keys can be reached', () => {
  const { press } = makeScreen({ columns: 200, rows: 60 });
  const tabbed = paneList.map(() => press('tab').focus);
  const hidden = paneList.filter(({ id, keys, digit, opener }) => keys && !digit && !opener && !tabbed.includes(id));
  expect(hidden).toEqual([]);
});
