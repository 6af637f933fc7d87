import type { Action } from '../reduce/action.ts';
import { type KeyRow, noSample, type WhenDisabled } from './key-row.ts';

/** Leaving, help, and the terminal itself. */
export const programKeys: readonly KeyRow[] = [
  { keys: ['?', 'h', 'f1'], help: 'this help', action: { kind: 'overlay', overlay: { kind: 'help' } } },
  { keys: ['q', 'ctrl-c', 'f10'], help: 'quit', action: { kind: 'quit' } },
  {
    keys: ['esc'],
    help: 'go back: close, cancel, unzoom, clear the filter, return to live',
    action: { kind: 'back' },
  },
  {
    keys: ['D'],
    help: 'list the diagnostics; a letter runs one, and Enter runs the one for the current problem',
    action: { kind: 'diagnostics' },
    whenDisabled: (_, { mode, diagnostics }) =>
      diagnostics.length > 0 ? undefined : mode === 'replay' ? 'not available in replay' : 'no diagnostic is available',
  },
  {
    keys: ['X'],
    help: 'run the advised action or choose one; it shows its plan and asks first (--allow-actions)',
    action: { kind: 'act' },
    whenDisabled: (_, { whyNoActions }) => whyNoActions,
  },
  { keys: ['ctrl-l'], help: 'redraw the screen', action: { kind: 'repaint' } },
  {
    keys: ['ctrl-z'],
    help: 'suspend; resume with fg',
    action: { kind: 'suspend' },
    whenDisabled: (_, { suspend }) => (suspend ? undefined : 'job control is not available'),
  },
  { keys: ['H'], help: 'show a one-line or full header', action: { kind: 'header' } },
  {
    keys: ['v'],
    help: 'change the layout: normal, wide (larger charts), compact (no charts)',
    action: { kind: 'density' },
  },
];

const noOlder: WhenDisabled = (state, host, context) =>
  noSample(state, host, context) ??
  ((state.paused ?? context.newest) <= context.oldest ? 'this is the oldest sample' : undefined);
const noNewer: WhenDisabled = ({ paused }, _, { newest }) =>
  paused === undefined || paused >= newest ? 'this is the newest sample' : undefined;
const keepsPace: WhenDisabled = (_, { mode }) => (mode === 'replay' ? 'not available in replay' : undefined);
const playedOut: WhenDisabled = (_, { replay }) => (replay?.ended ? 'the recording has ended' : undefined);

/** Which moment is shown, and how often there is a new one. */
export const timeKeys: readonly KeyRow[] = [
  {
    keys: ['space', 'p', 'Z', 'z'],
    help: 'pause or resume the display; live polling continues',
    action: { kind: 'pause' },
    whenDisabled: noSample,
  },
  { keys: ['[', 'T'], help: 'one sample back', action: { kind: 'step', samples: -1 }, whenDisabled: noOlder },
  { keys: [']', 't'], help: 'one sample forward', action: { kind: 'step', samples: 1 }, whenDisabled: noNewer },
  { keys: ['{'], help: 'ten samples back', action: { kind: 'step', samples: -10 }, whenDisabled: noOlder },
  { keys: ['}'], help: 'ten samples forward', action: { kind: 'step', samples: 10 }, whenDisabled: noNewer },
  {
    keys: ['b'],
    help: 'jump to a time: 14:01, 14:01:30, -5m',
    action: { kind: 'overlay', overlay: { kind: 'prompt', ask: 'jump', text: '' } },
    whenDisabled: noSample,
  },
  {
    keys: ['L'],
    help: 'return to live; End does the same while paused',
    action: { kind: 'live' },
    whenDisabled: ({ paused }) => (paused === undefined ? 'already live' : undefined),
  },
  {
    keys: ['+', '='],
    help: 'longer interval (0.5 1 2 5 10 30 s); in replay, faster (0.5 1 2 5 10 30 60)',
    action: { kind: 'interval', by: 1 },
    whenDisabled: playedOut,
  },
  {
    keys: ['-'],
    help: 'shorter interval; in replay, slower',
    action: { kind: 'interval', by: -1 },
    whenDisabled: playedOut,
  },
  {
    keys: ['d'],
    help: 'type an interval in seconds',
    action: { kind: 'overlay', overlay: { kind: 'prompt', ask: 'interval', text: '' } },
    whenDisabled: keepsPace,
  },
  { keys: ['r'], help: 'sample now', action: { kind: 'sampleNow' }, whenDisabled: keepsPace },
];

/** Keys that mean something of their own on the page of all that happened. */
export const logKeys: ReadonlyMap<string, Action> = new Map([
  ['enter', { kind: 'toggleHappening' }],
  ['b', { kind: 'jumpToHappening' }],
  ['/', { kind: 'filterHappenings' }],
]);

/** The same on the page of all metrics. */
export const familyKeys: ReadonlyMap<string, Action> = new Map([
  ['enter', { kind: 'toggleFamily' }],
  ['/', { kind: 'filterFamilies' }],
]);

/** Where the keys go. */
export const moveKeys: readonly KeyRow[] = [
  { keys: ['tab', 'right'], help: 'next pane', action: { kind: 'focusNext' } },
  { keys: ['shift-tab', 'left'], help: 'previous pane', action: { kind: 'focusPrevious' } },
  {
    keys: ['1', '2', '3', '4', '5', '6', '7', '8', '9', '0'],
    help: 'focus that pane; press again to hide it',
    action: (digit) => ({ kind: 'focusDigit', digit }),
  },
  { keys: ['e'], help: 'zoom the focused pane', action: { kind: 'zoom' } },
  { keys: ['up', 'k'], help: 'up in the focused pane', action: { kind: 'move', by: 'up' } },
  { keys: ['down', 'j'], help: 'down in the focused pane', action: { kind: 'move', by: 'down' } },
  { keys: ['pageup'], help: 'page up', action: { kind: 'move', by: 'pageUp' } },
  { keys: ['pagedown'], help: 'page down', action: { kind: 'move', by: 'pageDown' } },
  { keys: ['home', 'g'], help: 'go to the top', action: { kind: 'move', by: 'top' } },
  { keys: ['G'], help: 'go to the bottom', action: { kind: 'move', by: 'bottom' } },
  { keys: ['end'], help: 'go to the bottom; while paused, return to live', action: { kind: 'end' } },
];
