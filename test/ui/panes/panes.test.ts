import { expect, test } from 'vitest';
import { paneIds } from '../../../src/model/view/view-options.ts';
import { panes } from '../../../src/ui/pane.ts';

test('each pane has its own digit in the order of the keys, and is known to the config file', () => {
  expect(panes.map(({ digit }) => digit).join('')).toBe('1234567890');
  expect(panes.map(({ id }) => id).toSorted()).toEqual([...paneIds].toSorted());
});
