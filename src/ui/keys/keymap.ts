import type { UiAction } from '../reduce/action.ts';
import { getReach } from '../reduce/jump.ts';
import { createPrompt } from '../reduce/prompt.ts';
import { closeOverlay, type PromptState } from '../state.ts';
import {
  type GlobalKey,
  type HelpGroup,
  type KeyGuard,
  type Opener,
  requireFilter,
  requireMembers,
  requireSample,
} from './key.ts';

/** The single definition of a key, used for dispatch, the help and the docs. */
type KeyBinding = GlobalKey & {
  /** A function if the action depends on which of the keys was pressed. */
  readonly action: UiAction | ((key: string) => UiAction);
};

export type OpenerBinding = Opener & KeyBinding;

/** Every global key, in the order of the help. */
export type Keymap = readonly (KeyBinding & { readonly group: HelpGroup })[];

export const paneDigits: readonly string[] = [...'1234567890'];

const requireOlder: KeyGuard = (context) => {
  const { state, host } = context;
  const isOldest = (state.paused ?? host.monitor.newest) <= getReach(host).first;
  return requireSample(context) ?? (isOldest ? 'this is the oldest sample' : undefined);
};
const requireNewer: KeyGuard = ({ state, host }) =>
  (state.paused ?? host.monitor.newest) >= getReach(host).last ? 'this is the newest sample' : undefined;
const requireLive: KeyGuard = ({ host }) => (host.mode === 'replay' ? 'not available in replay' : undefined);
const requireUnfinished: KeyGuard = ({ state, host }) =>
  host.replay?.ended && state.paused === undefined ? 'the recording has ended' : undefined;

const openPrompt = (purpose: PromptState['purpose']): UiAction => ({
  kind: 'update',
  update: ({ state }) => ({ ...closeOverlay(state), prompt: createPrompt(purpose) }),
});

const generalKeys: readonly KeyBinding[] = [
  {
    keys: ['esc'],
    summary: 'back; return to live',
    help: 'go back: close, cancel, unzoom, clear the filter, return to live, show hidden panes',
    action: { kind: 'back' },
  },
  { keys: ['q', 'ctrl-c', 'f10'], summary: 'quit', help: 'quit', action: { kind: 'quit' } },
  { keys: ['ctrl-l'], help: 'redraw the screen', action: { kind: 'repaint' } },
  {
    keys: ['ctrl-z'],
    help: 'suspend; resume with fg',
    action: { kind: 'suspend' },
    guard: ({ host }) => (host.suspend ? undefined : 'job control is not available'),
  },
];

const timeKeys: readonly KeyBinding[] = [
  {
    keys: ['space', 'p', 'Z', 'z'],
    summary: 'pause or resume',
    help: 'pause or resume the display; live polling continues',
    action: { kind: 'pause' },
    guard: requireSample,
  },
  {
    keys: ['[', 'T'],
    summary: 'step back or forward',
    help: 'one sample back',
    action: { kind: 'step', samples: -1 },
    guard: requireOlder,
  },
  {
    keys: [']', 't'],
    summary: 'step back or forward',
    help: 'one sample forward',
    action: { kind: 'step', samples: 1 },
    guard: requireNewer,
  },
  { keys: ['{'], help: 'ten samples back', action: { kind: 'step', samples: -10 }, guard: requireOlder },
  { keys: ['}'], help: 'ten samples forward', action: { kind: 'step', samples: 10 }, guard: requireNewer },
  {
    keys: ['b'],
    summary: 'jump to a time',
    help: 'jump to a time: 14:01, 14:01:30, -5m, +5m',
    action: openPrompt('jump'),
    guard: requireSample,
  },
  {
    keys: ['L'],
    isRare: true,
    help: 'return to live',
    action: { kind: 'live' },
    guard: ({ state }) => (state.paused === undefined ? 'already live' : undefined),
  },
  {
    keys: ['+', '='],
    summary: 'interval or speed',
    help: 'longer interval; in replay, faster',
    action: { kind: 'interval', by: 1 },
    guard: requireUnfinished,
  },
  {
    keys: ['-'],
    summary: 'interval or speed',
    help: 'shorter interval; in replay, slower',
    action: { kind: 'interval', by: -1 },
    guard: requireUnfinished,
  },
  {
    keys: ['d'],
    isRare: true,
    help: 'type an interval in seconds',
    action: openPrompt('interval'),
    guard: requireLive,
  },
  { keys: ['r'], help: 'sample now', action: { kind: 'sampleNow' }, guard: requireLive },
];

const paneKeys: readonly KeyBinding[] = [
  {
    keys: ['enter'],
    summary: 'details and all steps',
    help: 'open the selected problem, member, chart or event; on an alert, run the matching diagnostic',
    // This applies to a pane that does not bind Enter.
    action: { kind: 'zoom' },
    guard: requireMembers,
  },
  {
    keys: ['up', 'k'],
    summary: 'select or scroll',
    help: 'up in the focused pane',
    action: { kind: 'move', by: 'up' },
  },
  {
    keys: ['down', 'j'],
    summary: 'select or scroll',
    help: 'down in the focused pane',
    action: { kind: 'move', by: 'down' },
  },
  { keys: ['tab', 'right'], summary: 'next pane', help: 'next pane', action: { kind: 'focusNext' } },
  { keys: ['shift-tab', 'left'], help: 'previous pane', action: { kind: 'focusPrevious' } },
  {
    keys: paneDigits,
    label: '0-9',
    help: 'focus a pane; press twice to hide it',
    action: (digit) => ({ kind: 'focusDigit', digit }),
  },
  { keys: ['e'], summary: 'zoom the pane', help: 'zoom the focused pane', action: { kind: 'zoom' } },
  { keys: ['pageup'], help: 'page up', action: { kind: 'move', by: 'pageUp' } },
  { keys: ['pagedown'], help: 'page down', action: { kind: 'move', by: 'pageDown' } },
  { keys: ['home', 'g'], help: 'go to the top', action: { kind: 'move', by: 'top' } },
  { keys: ['G'], help: 'go to the bottom', action: { kind: 'move', by: 'bottom' } },
  { keys: ['end'], help: 'go to the bottom; if paused, return to live', action: { kind: 'end' } },
];

const memberKeys: readonly KeyBinding[] = [
  { keys: ['s', '>'], summary: 'sort', help: 'sort by the next column', action: { kind: 'sort', by: 1 } },
  { keys: ['<'], isRare: true, help: 'sort by the previous column', action: { kind: 'sort', by: -1 } },
  { keys: ['I'], isRare: true, help: 'reverse the sort order', action: { kind: 'invert' } },
];

const chartKeys: readonly KeyBinding[] = [
  { keys: ['H'], isRare: true, help: 'show a one-line or full header', action: { kind: 'header' } },
  {
    keys: ['v'],
    help: 'layout: normal, large charts or no charts',
    action: { kind: 'density' },
  },
  { keys: ['w'], help: 'window for p99 and rates: 30s, 1m, 5m, 15m', action: { kind: 'window' } },
  {
    keys: ['c'],
    summary: 'next chart',
    help: 'show the next metric in the main chart; after the last, follow the current problem',
    action: { kind: 'chart' },
  },
  { keys: ['A'], isRare: true, help: 'scale by thresholds or by visible values', action: { kind: 'autoScale' } },
];

const eventKeys: readonly KeyBinding[] = [
  {
    keys: ['/'],
    summary: 'filter events',
    help: 'filter events, and members if there are more than seven',
    action: openPrompt('filter'),
  },
  {
    keys: ['m'],
    help: 'add a mark to the events and the recording; type a name or just press Enter',
    action: openPrompt('mark'),
    guard: requireLive,
  },
  { keys: ['n'], help: 'next match', action: { kind: 'match', by: 1 }, guard: requireFilter },
  { keys: ['N'], help: 'previous match', action: { kind: 'match', by: -1 }, guard: requireFilter },
  {
    keys: ['a'],
    help: 'acknowledge the active alerts',
    action: { kind: 'acknowledge' },
    guard: ({ state: { acknowledged }, view }) =>
      view?.alerts.some(({ key, clearedAt }) => clearedAt === undefined && !acknowledged.includes(key))
        ? undefined
        : 'no alert needs acknowledging',
  },
  { keys: ['x'], help: 'hide or show resolved events', action: { kind: 'ongoingOnly' } },
];

const outputKeys: readonly KeyBinding[] = [
  {
    keys: ['y'],
    summary: 'copy the screen',
    help: "copy the screen's text to the clipboard (OSC 52) and to a file",
    action: { kind: 'copy' },
    guard: (context) => (context.state.overlay.kind === 'none' ? requireSample(context) : undefined),
  },
  {
    keys: ['o'],
    isRare: true,
    help: 'save the sample (JSON) and the screen (text)',
    action: { kind: 'write' },
    guard: requireSample,
  },
  {
    keys: ['O'],
    summary: 'save an HTML report',
    help: 'save an HTML report',
    action: { kind: 'report' },
    guard: requireSample,
  },
  { keys: ['R'], help: 'start or stop a recording', action: { kind: 'record' }, guard: requireLive },
];

/** In the order of the help. */
const groups: Readonly<Record<HelpGroup, readonly KeyBinding[]>> = {
  panes: paneKeys,
  'members and writers': memberKeys,
  'charts and layout': chartKeys,
  events: eventKeys,
  time: timeKeys,
  general: [...outputKeys, ...generalKeys],
};

/** Adds the keys that open panes and overlays to the other global keys. */
export function buildKeymap(openers: readonly OpenerBinding[]): Keymap {
  const insertOpeners = (binding: KeyBinding): KeyBinding[] => [
    ...openers.filter(({ before }) => before === binding.keys[0]).flatMap(insertOpeners),
    binding,
  ];
  return (Object.keys(groups) as HelpGroup[]).flatMap((group) => {
    const last = openers.filter((opener) => opener.group === group && opener.before === undefined);
    return [...groups[group], ...last].flatMap(insertOpeners).map((binding) => ({ ...binding, group }));
  });
}

/** A key as the help and the docs show it. */
export type KeyHelp = Pick<KeyBinding, 'help' | 'summary' | 'isRare'> & {
  readonly key: string;
  readonly aliases: readonly string[];
  readonly group: string;
};

export function listKeyHelp(keymap: Keymap): readonly KeyHelp[] {
  return keymap.map(({ keys, label, ...binding }) => {
    const [key = '', ...aliases] = label === undefined ? keys.map(formatKeyName) : [label];
    return { ...binding, key, aliases };
  });
}

const displayNames: Readonly<Record<string, string>> = {
  space: 'Space',
  enter: 'Enter',
  esc: 'Esc',
  tab: 'Tab',
  'shift-tab': 'Shift-Tab',
  up: 'Up',
  down: 'Down',
  pageup: 'PgUp',
  pagedown: 'PgDn',
  home: 'Home',
  end: 'End',
  left: 'Left',
  right: 'Right',
  f1: 'F1',
  f10: 'F10',
};

/** The display name of a key: `Space`, `Ctrl-L`, `q`. */
export function formatKeyName(key: string): string {
  return displayNames[key] ?? key.replace(/^ctrl-(.)$/, (_, letter: string) => `Ctrl-${letter.toUpperCase()}`);
}
