import { type KeyRow, noSample, type WhenDisabled } from './key-row.ts';

/** The member table. */
export const tableKeys: readonly KeyRow[] = [
  {
    keys: ['enter'],
    help: 'open what the cursor is on: the trouble, a member, a chart, the log; on a breach the diagnostic that explains it',
    action: { kind: 'open' },
    whenDisabled: (_, __, { view }) =>
      view && view.members.length + view.causes.length > 0 ? undefined : 'no member is known yet',
  },
  { keys: ['s', '>'], help: 'sort by the next column', action: { kind: 'sort', by: 1 } },
  { keys: ['<'], help: 'sort by the previous column', action: { kind: 'sort', by: -1 } },
  { keys: ['I'], help: 'turn the order round', action: { kind: 'invert' } },
  { keys: ['f'], help: 'choose columns', action: { kind: 'overlay', overlay: { kind: 'columns', cursor: 0 } } },
  {
    keys: ['W'],
    help: 'who writes, alone on the screen, and back; s sorts, / filters, ENTER shows the keys of one',
    action: { kind: 'alone', pane: 'writers' },
  },
];

/** What rates and charts are made from. */
export const chartKeys: readonly KeyRow[] = [
  { keys: ['w'], help: 'window of p99 and rates: 30 s, 1 m, 5 m, 15 m', action: { kind: 'window' } },
  {
    keys: ['c'],
    help: 'another metric in the big chart; after the last one it follows the trouble again',
    action: { kind: 'chart' },
  },
  {
    keys: ['M'],
    help: "every family of etcd's metrics page; / filters, ENTER shows its series, y copies its line for the config file",
    action: { kind: 'overlay', overlay: { kind: 'metrics' } },
    whenDisabled: noSample,
  },
  { keys: ['A'], help: 'scale fixed by the bounds, or by what is visible', action: { kind: 'autoScale' } },
];

const noFilter: WhenDisabled = ({ filter }) => (filter === '' ? 'no filter is set; / sets one' : undefined);

/** Alerts, events and marks. */
export const eventKeys: readonly KeyRow[] = [
  {
    keys: ['m'],
    help: 'set a mark in the events and the recording; ENTER at once, or type its name first',
    action: { kind: 'overlay', overlay: { kind: 'prompt', ask: 'mark', text: '' } },
    whenDisabled: (_, { mode }) => (mode === 'replay' ? 'a replay takes no new marks' : undefined),
  },
  {
    keys: ['/'],
    help: 'filter events, and members when there are more than seven',
    action: { kind: 'overlay', overlay: { kind: 'prompt', ask: 'filter', text: '' } },
  },
  { keys: ['n'], help: 'next match', action: { kind: 'match', by: 1 }, whenDisabled: noFilter },
  { keys: ['N'], help: 'previous match', action: { kind: 'match', by: -1 }, whenDisabled: noFilter },
  {
    keys: ['a'],
    help: 'acknowledge the active alerts',
    action: { kind: 'acknowledge' },
    whenDisabled: ({ acknowledged }, _, { view }) =>
      view?.alerts.some(({ key, clearedAt }) => clearedAt === undefined && !acknowledged.includes(key))
        ? undefined
        : 'no active alert waits for it',
  },
  {
    keys: ['x'],
    help: 'hide what is over from the events, and show it again; the log keeps it',
    action: { kind: 'ongoingOnly' },
  },
  {
    keys: ['l'],
    help: 'all that happened; ENTER opens the single events, b goes to that time',
    action: { kind: 'log' },
  },
];

/** What leaves the screen. */
export const outputKeys: readonly KeyRow[] = [
  {
    keys: ['y'],
    help: "copy the screen's text to the clipboard (OSC 52) and to a file",
    action: { kind: 'copy' },
    whenDisabled: (state, ...rest) => (state.overlay.kind === 'view' ? undefined : noSample(state, ...rest)),
  },
  {
    keys: ['o'],
    help: 'write the sample as JSON and the screen as text',
    action: { kind: 'write' },
    whenDisabled: noSample,
  },
  {
    keys: ['O'],
    help: 'write a report of the maintenance, else of all that is held, as HTML',
    action: { kind: 'report' },
    whenDisabled: noSample,
  },
  {
    keys: ['R'],
    help: 'start or stop a recording',
    action: { kind: 'record' },
    whenDisabled: (_, { mode }) => (mode === 'replay' ? 'a replay is a recording already' : undefined),
  },
  {
    keys: ['V'],
    help: 'columns, order, panes and interval as they are now, as lines for the config file; y copies them',
    action: { kind: 'overlay', overlay: { kind: 'view' } },
  },
];
