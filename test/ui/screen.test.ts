import { describe, expect, test } from 'vitest';
import { makeClusterView, makeMemberView, viewTimeMs } from '../../lab/samples/views.ts';
import type { Moment } from '../../src/model/history/moment.ts';
import { selectFreshness } from '../../src/ui/header/freshness.ts';
import { parseKeyNames } from '../../src/ui/keys/terminal-input.ts';
import { locateTime, parseJumpTime } from '../../src/ui/reduce/jump.ts';
import { makeFakeMonitor } from './fake-monitor.ts';
import { makeScreen, pastViews, slowDiskView } from './make-screen.ts';
import { scenarios } from './scenarios.ts';

describe('time', () => {
  test('Space pauses and resumes the display', () => {
    const { press } = makeScreen();
    expect(press('space').paused).toBe(29);
    expect(press('space').paused).toBeUndefined();
  });

  test('stepping pauses and stays within history, and End returns to live', () => {
    const { press, screen } = makeScreen();
    expect(press('[', '[').paused).toBe(27);
    expect(screen.frame().view?.at).toBe(viewTimeMs - 4000);
    expect(press('}').paused).toBe(29);
    expect(press('{', '{', '{', '{').paused).toBe(0);
    expect(press('[').message?.text).toBe('[: this is the oldest sample');
    expect(press('end').paused).toBeUndefined();
    expect(press(']').message?.text).toBe(']: this is the newest sample');
  });

  test('b jumps to a time of day or some time back', () => {
    const momentAt = (number: number) => ({ at: pastViews[number]?.at }) as Moment;
    const { press } = makeScreen({ monitor: { ...makeFakeMonitor(pastViews), momentAt } });
    expect(press('b', ...'-20s', 'enter').paused).toBe(19);
    expect(press('b', ...'14:02', 'enter').paused).toBe(23);
    const state = press('b', ...'noon', 'enter');
    expect(state.message?.text).toBe('invalid time "noon"; use 14:01 or -5m');
    expect(state.paused).toBe(23);
    for (const time of ['14:03', '14:00', '-5m', '+1m'])
      expect(press('b', ...time, 'enter')).toMatchObject({
        paused: 23,
        message: { text: `${time} is outside the history (2026-11-21 14:01:13 to 14:02:11 UTC)` },
      });
    expect(press('b', ...'-20s', 'enter').paused).toBe(19);
    expect(press('L').paused).toBeUndefined();
  });

  test.each([
    ['+5m', viewTimeMs + 300_000],
    ['-5m', viewTimeMs - 300_000],
    ['-1.5h', viewTimeMs - 5_400_000],
    ['-90', viewTimeMs - 90_000],
    ['25:00', undefined],
    ['', undefined],
  ])('parses the jump time %s', (text, expected) => {
    expect(parseJumpTime(text, viewTimeMs)).toEqual(expected && { text, at: expected });
  });

  test.each([
    ['after midnight', '00:00', [-4, -2, 0.5, 2], 0, { index: 2 }],
    ['before midnight', '23:59:58', [-4, -2, 0.5, 2], 3, { index: 1 }],
    ['in the last second', '00:00:02', [0, 2], 0, { index: 1 }],
    ['on the nearest day', '00:00:02', [0, 2, 4, 86_400, 86_402], 3, { index: 4 }],
    ['after the clock went back', '00:00:02', [100, 102, 0, 2, 4], 0, { index: 3 }],
    [
      'in a gap',
      '00:01',
      [0, 2, 300],
      0,
      { index: 1, problem: 'the recording has no sample from 1970-01-01 00:00:02 to 00:05:00 UTC' },
    ],
  ])('finds a time %s', (_, text, seconds, shown, expected) => {
    const time = parseJumpTime(text, 0);
    const times = seconds.map((second) => second * 1000);
    expect(time && locateTime(time, times, shown, 'recording')).toEqual(expected);
  });

  test('the interval can be stepped through presets or typed', () => {
    const { press, asked } = makeScreen();
    press('+', '-', 'd', '0', '.', '7', 'enter', 'd', '0', '.', '1', 'enter');
    expect(asked).toEqual(['interval 5', 'interval 1', 'interval 0.7']);
    expect(press().message?.text).toBe('the interval must be 0.5 to 3600 seconds');
    expect(makeScreen().press('d', ...'3601', 'enter').message?.text).toBe('the interval must be 0.5 to 3600 seconds');
  });

  test('a replay says why live keys do nothing', () => {
    const { press, asked } = makeScreen({ mode: 'replay' });
    for (const key of ['d', 'r', 'm', 'R', 'D']) expect(press(key).message?.tone).toBe('warning');
    expect(asked).toEqual([]);
  });

  test('a replay shows its speed and end', () => {
    const replay = { speed: 5, ended: false };
    const { press, screen } = makeScreen({ mode: 'replay', replay });
    const word = () => selectFreshness(pastViews[0] ?? slowDiskView, screen.frame().facts).state[0]?.text;
    expect(word()).toBe('replay x5');
    replay.speed = 0;
    press('x');
    expect(word()).toBe('replay paused');
    replay.ended = true;
    press('x');
    expect(word()).toBe('replay ended');
    expect(press('+').message?.text).toContain('has ended');
    expect(press('[').paused).toBeDefined();
  });
});

describe('navigation', () => {
  test('handles every key in a burst', () => {
    const { press } = makeScreen();
    const quiet = { ctrl: false, meta: false, shift: false } as Parameters<typeof parseKeyNames>[1];
    const [, second] = slowDiskView.members;
    expect(press('j').selectedId).toBe(slowDiskView.members[0]?.id);
    expect(press(...parseKeyNames('jjk', quiet)).selectedId).toBe(second?.id);
    expect(press('G').selectedId).toBe(slowDiskView.members[2]?.id);
    expect(press('j').selectedId).toBe(slowDiskView.members[2]?.id);
    expect(press('g').selectedId).toBe(slowDiskView.members[0]?.id);
  });

  test('the selection follows the member, not the row', () => {
    const { press } = makeScreen();
    press('j');
    const before = press().selectedId;
    press('I');
    expect(press().selectedId).toBe(before);
  });

  test('Tab cycles, digits focus and hide, e zooms, Esc goes back and never quits', () => {
    const { press, tools } = makeScreen();
    expect(press().focus).toBe('members');
    expect(press('tab', 'tab').focus).toBe('chart');
    expect(press('shift-tab').focus).toBe('advice');
    expect(press('7').focus).toBe('events');
    expect(press('7')).toMatchObject({ hidden: ['events'], focus: 'members' });
    expect(press('7')).toMatchObject({ hidden: [], focus: 'events' });
    expect(press('e').zoomed).toBe(true);
    expect(press('esc').zoomed).toBe(false);
    press('esc', 'esc', 'esc');
    expect(tools).toEqual([]);
    press('q');
    expect(tools).toEqual(['quit']);
  });

  test('a pane that does not fit is shown alone', () => {
    const { press } = makeScreen({ columns: 80, rows: 24 });
    expect(press('4')).toMatchObject({ focus: 'chart-2', zoomed: true });
    expect(press().message?.text).toContain('second chart zoomed');
  });
});

describe('keys go to a visible pane', () => {
  test.each(['0', '9'])('after %s zooms a pane and Esc closes it', (digit) => {
    const { press } = makeScreen({ rows: 16 });
    const alone = press(digit);
    expect(alone).toMatchObject({ zoomed: true });
    expect(press('esc')).toMatchObject({ zoomed: false, focus: 'members' });
    expect(press('down').selectedId).toBeDefined();
  });

  test('even when the terminal becomes too small for the focused pane', () => {
    const { press, screen } = makeScreen();
    expect(press('right', 'right').focus).not.toBe('members');
    screen.resize(80, 8);
    expect(screen.frame().state.focus).toBe('members');
  });
});

describe('the watchdog', () => {
  test('a stalled loop marks the screen stale without a new view', () => {
    let now = viewTimeMs;
    const { screen } = makeScreen({ now: () => now });
    const version = screen.version();
    screen.refreshIfStale();
    expect(screen.version()).toBe(version);
    now = viewTimeMs + 7000;
    screen.refreshIfStale();
    expect(screen.version()).toBeGreaterThan(version);
    expect(screen.frame().facts.now).toBe(now);
  });

  test('an unnamed member and an empty cluster survive every key', () => {
    for (const views of [[], [makeClusterView([])], [makeClusterView([makeMemberView('')])]]) {
      const { press } = makeScreen({ views: views as typeof pastViews });
      press(...'?hpzZTt{}[]bL+-=drkjgG123456789es<>IfwcA/nNmaxlyoRHvD', 'enter', 'esc', 'tab', 'end', 'pagedown');
      expect(press('esc', 'esc').overlay).toBeDefined();
    }
  });
});

test('an unknown key says where the keys are listed, F1 is help and F10 quits', () => {
  const { press, tools } = makeScreen();
  for (const key of ['ctrl-d', ':', 'unknown']) expect(press(key).message?.text).toBe('unknown key; ? shows the keys');
  expect(press('f1').overlay.kind).toBe('help');
  press('esc', 'm', 'f10');
  expect(tools).toEqual(['quit']);
});

test('Esc from a pane that only fits zoomed returns the focus to the table', () => {
  const { press } = makeScreen({ views: [scenarios['healthy-3'] ?? slowDiskView], rows: 36 });
  expect(press('8')).toMatchObject({ focus: 'maintenance', zoomed: true });
  expect(press('esc')).toMatchObject({ focus: 'members', zoomed: false });
});
