import { expect, test } from 'vitest';
import { drawLeaders, selectLeaders } from '../../../src/ui/panes/leaders.tsx';
import { at } from '../../model/views.ts';
import { member, screen, stage, view } from './stage.ts';

test("each member's bar shows when it was leader, and no bar means no leader", () => {
  const members = [member('a', 'cp-1'), member('b', 'cp-2', { role: 'leader' }), member('c', 'cp-3')];
  const spans = [
    { id: 'a', fromAt: at - 400_000, toAt: at - 200_000 },
    { fromAt: at - 200_000, toAt: at - 100_000 },
    { id: 'b', fromAt: at - 100_000, toAt: at },
  ];
  const shown = view(members, { leader: { changes: 1, coveredSeconds: 360, spans } });
  expect(screen(drawLeaders(selectLeaders(stage({ view: shown, columns: 43 })))).split('\n')).toEqual([
    'Leaders',
    `cp-1   ${'#'.repeat(16)}`,
    `cp-2   ${'#'.repeat(11).padStart(36)}`,
    'cp-3',
    expect.stringMatching(/^ +-5m +now$/),
  ]);
});
