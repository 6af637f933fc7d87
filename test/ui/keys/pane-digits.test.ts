import { expect, test } from 'vitest';
import { makeScreen } from '../make-screen.ts';

test.each([[['2']], [['2', 'j', '2']], [['7', 'esc', '2']], [['2', 'tab', 'shift-tab', '2']]])(
  '%j focuses the table and does not hide it',
  (keys) => {
    expect(makeScreen().press(...keys)).toMatchObject({ focus: 'members', hidden: [] });
  },
);

test('the first press does not hide a pane that inherited the focus', () => {
  expect(makeScreen().press('2', '2', '7')).toMatchObject({ focus: 'events', hidden: ['members'] });
});

test('Esc brings back the panes that digits hid, after it has returned to live', () => {
  const { press } = makeScreen();
  expect(press('7', '7', '2', '2', 'space', 'esc')).toMatchObject({ hidden: ['events', 'members'] });
  expect(press('esc')).toMatchObject({ hidden: [], focus: 'members' });
});

test('Esc leaves the panes hidden that the config file hides', () => {
  const { press } = makeScreen({ state: { hidden: ['events'] } });
  expect(press('esc').hidden).toEqual(['events']);
  expect(press('2', '2', 'esc').hidden).toEqual(['events']);
  expect(press('7', 'esc').hidden).toEqual([]);
  expect(press('7', '7', 'esc').hidden).toEqual(['events']);
});
