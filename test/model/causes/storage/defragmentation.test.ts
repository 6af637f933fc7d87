import { expect, test } from 'vitest';
import { defragmenting } from '../cases/counters.ts';
import { findFinding, simulateView } from '../views.ts';

test('a defragmentation inhibits its symptoms for five minutes only', () => {
  expect(findFinding(simulateView(20, defragmenting), 'member-down')?.inhibitedBy).toBe('defragmentation');
  expect(findFinding(simulateView(310, defragmenting), 'member-down')?.severity).toBe('warning');
});
