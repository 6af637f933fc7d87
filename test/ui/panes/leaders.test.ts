import { expect, test } from 'vitest';
import { viewTimeMs } from '../../../lab/samples/views.ts';
import { drawLeaders, selectLeaders } from '../../../src/ui/panes/leaders.tsx';
import { makePaneContext, makePaneMember, makePaneView, toScreenText } from './fixtures.ts';

test("each member's bar shows when it was leader, and no bar means no leader", () => {
  const members = [
    makePaneMember('a', 'cp-1'),
    makePaneMember('b', 'cp-2', { role: 'leader' }),
    makePaneMember('c', 'cp-3'),
  ];
  const spans = [
    { id: 'a', fromAt: viewTimeMs - 400_000, toAt: viewTimeMs - 200_000 },
    { fromAt: viewTimeMs - 200_000, toAt: viewTimeMs - 100_000 },
    { id: 'b', fromAt: viewTimeMs - 100_000, toAt: viewTimeMs },
  ];
  const shown = makePaneView(members, { watchedSeconds: 360, leader: { changes: 1, coveredSeconds: 360, spans } });
  expect(toScreenText(drawLeaders(selectLeaders(makePaneContext({ view: shown, columns: 45 })))).split('\n')).toEqual([
    'Leaders',
    `cp-1     ${'#'.repeat(16)}`,
    `cp-2     ${'#'.repeat(11).padStart(36)}`,
    'cp-3',
    expect.stringMatching(/^ +-5m +now$/),
  ]);
});
