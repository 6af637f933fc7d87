import { expect, test } from 'vitest';
import { paneIds } from '../../../src/model/view/view-options.ts';
import { panes } from '../../../src/ui/pane.ts';

test('each pane but the Cluster block has a unique digit in key order and a name in the config file', () => {
  expect(panes.map(({ digit }) => digit).join('')).toBe('1234567890');
  expect(panes.map(({ id }) => id).toSorted()).toEqual(paneIds.filter((id) => id !== 'cluster').toSorted());
});
