import type { DiagnosticId } from '../../model/core/diagnostic.ts';
import type { Host } from '../host.ts';
import type { ReducerContext, UiAction } from '../reduce/action.ts';
import type { OverlayState, PromptState, UiState } from '../state.ts';

/** The single definition of a key, used for dispatch, the help and the docs. */
export type KeyBinding = {
  /** Names as returned by `parseKeyNames`, with the primary key first. */
  readonly keys: readonly string[];
  readonly help: string;
  /** Puts the key on the first page of the help, with this text. The other keys are on the second page. */
  readonly summary?: string;
  /** Only the docs list a rarely needed key, like the aliases. */
  readonly isRare?: true;
  /** Replaces the names of keys that are not aliases of each other. */
  readonly label?: string;
  /** A function if the action depends on which of the keys was pressed. */
  readonly action: UiAction | ((key: string) => UiAction);
  readonly guard?: KeyGuard;
};

/** Returns the reason why a key is disabled, or undefined if it is enabled. */
type KeyGuard = (state: UiState, host: Host, context: ReducerContext) => string | undefined;

const requireSample: KeyGuard = (_, __, { newest }) => (newest < 0 ? 'there is no sample yet' : undefined);

const requireOlder: KeyGuard = (state, host, context) =>
  requireSample(state, host, context) ??
  ((state.paused ?? context.newest) <= context.reach.first ? 'this is the oldest sample' : undefined);
const requireNewer: KeyGuard = ({ paused }, _, { newest, reach }) =>
  (paused ?? newest) >= reach.last ? 'this is the newest sample' : undefined;
const requireLive: KeyGuard = (_, { mode }) => (mode === 'replay' ? 'not available in replay' : undefined);
const requireUnfinished: KeyGuard = ({ paused }, { replay }) =>
  replay?.ended && paused === undefined ? 'the recording has ended' : undefined;

const requireFilter: KeyGuard = ({ filter }) => (filter === '' ? 'no filter is set; press / to set one' : undefined);

const openOverlay = (overlay: OverlayState): UiAction => ({ kind: 'overlay', overlay });
const openPrompt = (purpose: PromptState['purpose']): UiAction => openOverlay({ kind: 'prompt', purpose, text: '' });

const generalKeys: readonly KeyBinding[] = [
  {
    keys: ['D'],
    summary: 'diagnose',
    help: 'list the diagnostics; a letter runs one, and Enter runs the one for the current problem',
    action: { kind: 'diagnostics' },
    guard: (_, { mode, diagnostics }) => {
      if (diagnostics.length > 0) return undefined;
      return mode === 'replay' ? 'not available in replay' : 'no diagnostic is available';
    },
  },
  {
    keys: ['X'],
    summary: 'run an action',
    help: 'run the advised action or choose one; it shows its plan and asks first (--allow-actions)',
    action: { kind: 'act' },
    guard: (_, { actionsDisabledReason }) => actionsDisabledReason,
  },
  {
    keys: ['esc'],
    summary: 'back; return to live',
    help: 'go back: close, cancel, unzoom, clear the filter, return to live, show hidden panes',
    action: { kind: 'back' },
  },
  {
    keys: ['?', 'h', 'f1'],
    help: 'show or close the help; Tab turns the page',
    action: openOverlay({ kind: 'help' }),
  },
  { keys: ['q', 'ctrl-c', 'f10'], summary: 'quit', help: 'quit', action: { kind: 'quit' } },
  { keys: ['ctrl-l'], help: 'redraw the screen', action: { kind: 'repaint' } },
  {
    keys: ['ctrl-z'],
    help: 'suspend; resume with fg',
    action: { kind: 'suspend' },
    guard: (_, { suspend }) => (suspend ? undefined : 'job control is not available'),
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
    guard: ({ paused }) => (paused === undefined ? 'already live' : undefined),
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
    action: { kind: 'open' },
    guard: (_, __, { view }) =>
      view && view.members.length + view.causes.length > 0 ? undefined : 'no member is known yet',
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
    keys: ['1', '2', '3', '4', '5', '6', '7', '8', '9', '0'],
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
  { keys: ['f'], help: 'choose columns', action: openOverlay({ kind: 'columns', cursor: 0 }) },
  {
    keys: ['W'],
    summary: 'writers and readers',
    help: "show the top writers and readers; s sorts, / filters, Enter lists a writer's keys",
    action: { kind: 'zoomPane', pane: 'writers' },
  },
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
  {
    keys: ['M'],
    help: "browse all of etcd's metrics",
    action: openOverlay({ kind: 'metrics' }),
    guard: requireSample,
  },
  { keys: ['A'], isRare: true, help: 'scale by thresholds or by visible values', action: { kind: 'autoScale' } },
];

const eventKeys: readonly KeyBinding[] = [
  {
    keys: ['l'],
    summary: 'event log',
    help: 'open the event log; Enter shows details, b jumps to that time',
    action: { kind: 'log' },
  },
  {
    keys: ['E'],
    summary: "etcd's log",
    help: "open etcd's server log, at the selected event if there is one; / filters, Enter shows the whole line",
    action: { kind: 'serverLog' },
  },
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
    guard: ({ acknowledged }, _, { view }) =>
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
    guard: (state, ...rest) => (state.overlay.kind === 'view' ? undefined : requireSample(state, ...rest)),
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
  {
    keys: ['V'],
    isRare: true,
    help: 'show the view settings as config lines',
    action: openOverlay({ kind: 'view' }),
  },
];

/** In the order of the help. */
const groups: Readonly<Record<string, readonly KeyBinding[]>> = {
  panes: paneKeys,
  'members and writers': memberKeys,
  'charts and layout': chartKeys,
  events: eventKeys,
  time: timeKeys,
  general: [...outputKeys, ...generalKeys],
};

export const keymap = Object.entries(groups).flatMap(([group, bindings]) =>
  bindings.map((binding) => ({ ...binding, group })),
);

const byKey: ReadonlyMap<string, KeyBinding> = new Map(
  keymap.flatMap((binding) => binding.keys.map((key) => [key, binding])),
);

export function findKeyBinding(key: string): KeyBinding | undefined {
  return byKey.get(key);
}

/** A key as the help and the docs show it. */
export type KeyHelp = Pick<KeyBinding, 'help' | 'summary' | 'isRare'> & {
  readonly key: string;
  readonly aliases: readonly string[];
  readonly group: string;
};

export function listKeyHelp(): readonly KeyHelp[] {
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

/** Overrides while the event log is open. */
export const logKeys: ReadonlyMap<string, UiAction> = new Map([
  ['enter', { kind: 'toggleEntry' }],
  ['b', { kind: 'jumpToEntry' }],
  ['/', { kind: 'filterLog' }],
]);

/** Overrides while the metrics browser is open. */
export const familyKeys: ReadonlyMap<string, UiAction> = new Map([
  ['enter', { kind: 'toggleFamily' }],
  ['/', { kind: 'filterFamilies' }],
]);

/** Overrides while the server log is open. */
export const serverLogKeys: ReadonlyMap<string, UiAction> = new Map([
  ['enter', { kind: 'toggleMessage' }],
  ['/', { kind: 'filterMessages' }],
]);

/** The letter that runs each diagnostic after `D`. These must not shadow the keys that move, copy or quit. */
const letters: Readonly<Record<Exclude<DiagnosticId, 'object'>, string>> = {
  health: 'h',
  writers: 'w',
  keyspace: 's',
  logs: 'l',
  clients: 'c',
  disk: 'd',
  backup: 'b',
  fsync: 'f',
  perf: 'p',
  network: 'n',
  hashkv: 'v',
  'defrag-plan': 'r',
};

export const diagnosticLetters: ReadonlyMap<string, string> = new Map(Object.entries(letters));
