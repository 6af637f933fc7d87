import { type KeyRow, noSample, type WhenDisabled } from './key-row.ts';

/** The member table. */
export const tableKeys: readonly KeyRow[] = [
  {
    keys: ['enter'],
    help: 'open the selected problem, member, chart or event; on an alert, run the matching diagnostic',
    action: { kind: 'open' },
    whenDisabled: (_, __, { view }) =>
      view && view.members.length + view.causes.length > 0 ? undefined : 'no member is known yet',
  },
  { keys: ['s', '>'], help: 'sort by the next column', action: { kind: 'sort', by: 1 } },
  { keys: ['<'], help: 'sort by the previous column', action: { kind: 'sort', by: -1 } },
  { keys: ['I'], help: 'reverse the sort order', action: { kind: 'invert' } },
  { keys: ['f'], help: 'choose columns', action: { kind: 'overlay', overlay: { kind: 'columns', cursor: 0 } } },
  {
    keys: ['W'],
    help: "zoom the writers pane; s sorts, / filters, Enter lists a writer's keys",
    action: { kind: 'alone', pane: 'writers' },
  },
];

/** What rates and charts are made from. */
export const chartKeys: readonly KeyRow[] = [
  { keys: ['w'], help: 'change the window for p99 and rates: 30 s, 1 m, 5 m, 15 m', action: { kind: 'window' } },
  {
    keys: ['c'],
    help: 'show the next metric in the main chart; after the last, follow the current problem',
    action: { kind: 'chart' },
  },
  {
    keys: ['M'],
    help: "browse etcd's metrics; / filters, Enter shows series, y copies a config line",
    action: { kind: 'overlay', overlay: { kind: 'metrics' } },
    whenDisabled: noSample,
  },
  { keys: ['A'], help: 'scale charts by thresholds or by visible values', action: { kind: 'autoScale' } },
];

const noFilter: WhenDisabled = ({ filter }) => (filter === '' ? 'no filter is set; press / to set one' : undefined);

/** Alerts, events and marks. */
export const eventKeys: readonly KeyRow[] = [
  {
    keys: ['m'],
    help: 'add a mark to the events and the recording; type a name or just press Enter',
    action: { kind: 'overlay', overlay: { kind: 'prompt', ask: 'mark', text: '' } },
    whenDisabled: (_, { mode }) => (mode === 'replay' ? 'not available in replay' : undefined),
  },
  {
    keys: ['/'],
    help: 'filter events, and members if there are more than seven',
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
        : 'no alert needs acknowledging',
  },
  {
    keys: ['x'],
    help: 'hide or show resolved events; the event log keeps them',
    action: { kind: 'ongoingOnly' },
  },
  {
    keys: ['l'],
    help: 'open the event log; Enter shows details, b jumps to that time',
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
    help: 'write an HTML report of the maintenance, or of all history',
    action: { kind: 'report' },
    whenDisabled: noSample,
  },
  {
    keys: ['R'],
    help: 'start or stop a recording',
    action: { kind: 'record' },
    whenDisabled: (_, { mode }) => (mode === 'replay' ? 'not available in replay' : undefined),
  },
  {
    keys: ['V'],
    help: 'show the current view settings as config lines; y copies them',
    action: { kind: 'overlay', overlay: { kind: 'view' } },
  },
];
