import { chartKeys, eventKeys, outputKeys, tableKeys } from './data-keys.ts';
import type { KeyRow } from './key-row.ts';
import { moveKeys, programKeys, timeKeys } from './screen-keys.ts';

/** ★ The keys by group, in the order of help. */
const groups: Readonly<Record<string, readonly KeyRow[]>> = {
  general: programKeys,
  time: timeKeys,
  panes: moveKeys,
  members: tableKeys,
  charts: chartKeys,
  events: eventKeys,
  output: outputKeys,
};

export const keymap = Object.entries(groups).flatMap(([group, rows]) => rows.map((row) => ({ ...row, group })));

const byKey: ReadonlyMap<string, KeyRow> = new Map(keymap.flatMap((row) => row.keys.map((key) => [key, row])));

/** The row of a key; undefined for a key that means nothing. */
export function rowOf(key: string): KeyRow | undefined {
  return byKey.get(key);
}

/** The keys as help and README list them. */
export function keyRows(): readonly { keys: string; help: string; group: string }[] {
  return keymap.map(({ keys, help, group }) => ({ keys: keys.map(shownKey).join(' '), help, group }));
}

const shown: Readonly<Record<string, string>> = {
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
export function shownKey(key: string): string {
  return shown[key] ?? key.replace(/^ctrl-(.)$/, (_, letter: string) => `Ctrl-${letter.toUpperCase()}`);
}
