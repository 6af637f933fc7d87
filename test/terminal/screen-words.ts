import { badgeLabels } from '../../src/model/summary/state-definition.ts';
import type { Cell, Terminal } from './terminal.ts';

/*
 * What tests wait for on the screen of `etcdoc top`. When the words of the screen change, this is the place to follow them.
 */

/** Line 1 begins with the state of the cluster; before it stands how old that is, unless it is the newest and goes on. */
const state = new RegExp(`^ (?:(\\S+) AGO  |(PAUSED)  )?(${badgeLabels.join('|')}) `, 'm');

/** The state that line 1 names; undefined while no sample is on the screen. */
export const stateOn = (screen: string): string | undefined => state.exec(screen)?.[3];

/** How old the sample on the screen is, as in `10s`; `PAUSED` for the newest while the display is held; undefined while it is not. */
export function heldOn(screen: string): string | undefined {
  const [, age, stopped] = state.exec(screen) ?? [];
  return age ?? stopped;
}

/** The words on a screen with one blank between them, wherever its lines were broken: how long they are may depend on the name of the host. */
export const wordsOn = (screen: string): string => screen.replaceAll(/\s+/g, ' ').trim();

/** Whether output with its escape sequences draws line 1. */
export const drawsState = (output: string): boolean => badgeLabels.some((word) => output.includes(` ${word} `));

/** Whether there is a sample on the screen. */
export const showsSample = (screen: string): boolean => stateOn(screen) !== undefined;

export const showsHealthy = (screen: string): boolean => stateOn(screen) === 'HEALTHY';

/** Whether the last sample of a replay is on the screen, and that no more are awaited. */
export const showsEnd = (screen: string): boolean => /replay ended/.test(screen);

/** Whether a whole frame with nothing over it is on the screen: the state in its first line, the keys in its last. */
export function showsFrame(screen: string): boolean {
  const lines = screen.split('\n');
  return showsSample(lines[0] ?? '') && /^\? help /.test(lines.at(-1) ?? '');
}

/** Whether help lies over the screen. */
export const showsHelp = (screen: string): boolean => /^Help\b/m.test(screen);

/** Whether the log of all that happened lies over the screen. */
export const showsLog = (screen: string): boolean => /^Event log /m.test(screen);

/** How many members of the table answer: well or not, neither down nor unknown. */
export function answeringOn(screen: string): number {
  const [, rows = ''] = /^ {2}MEMBER .*\n((?:\S .*\n)*)/m.exec(screen) ?? [];
  return rows.match(/^[●▲] /gm)?.length ?? 0;
}

/** The name in the row of the member table that the cursor is on. */
export function selectedMember(terminal: Terminal): string | undefined {
  const lines = terminal.lines();
  return lines.find((line, row) => /^[●▲■○o!X?] /.test(line) && terminal.cell(row, 2).inverse)?.split(' ')[1];
}

/** Returns the first cell of these words, if they are on the screen. */
export function cellAt(terminal: Terminal, words: string): Cell | undefined {
  const lines = terminal.lines();
  const row = lines.findIndex((line) => line.includes(words));
  return row < 0 ? undefined : terminal.cell(row, lines[row]?.indexOf(words) ?? 0);
}

/** Lists what is missing of the four things that the screen shows in every state. A maintenance moves the table down by one line. */
export function listMissingPanes(screen: string): string[] {
  const lines = screen.split('\n');
  const shift = Number(/^ (GO|WAIT|STOP) /.test(lines[1] ?? ''));
  const head = lines[3 + shift] ?? '';
  const found = {
    table: /^ {2}(MEMBER|\+\d+) /.test(head),
    sparklines: /FSYNC p99.*COMMIT p99/.test(head),
    counter: /leader changes \(\S+\): (\d+|-)$/.test(lines[1 + shift] ?? ''),
    alerts: lines.slice(4 + shift).some((line) => line.startsWith('Alerts: ')),
  };
  return Object.entries(found).flatMap(([pane, isThere]) => (isThere ? [] : pane));
}
