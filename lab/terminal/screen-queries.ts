import { badgeLabels } from '../../src/model/summary/state-definition.ts';
import type { Cell, Terminal } from './terminal.ts';

// Queries on the screen of `etcdoc top`. When the screen's wording changes, update it here.

/** Line 1 starts with the verdict. While the display is paused, the sample's age or PAUSED comes first. */
const verdictPattern = new RegExp(`^ (?:(\\S+) AGO  |(PAUSED)  )?(${badgeLabels.join('|')}) `, 'm');

/** Returns the verdict in line 1, or undefined if the screen shows no sample. */
export const readVerdict = (screen: string): string | undefined => verdictPattern.exec(screen)?.[3];

/** Returns the paused sample's age, such as `10s`, or `PAUSED` for the newest sample. Undefined unless paused. */
export function readPauseLabel(screen: string): string | undefined {
  const [, age, paused] = verdictPattern.exec(screen) ?? [];
  return age ?? paused;
}

/** Joins the screen's words with single spaces, because line breaks can depend on the length of the host name. */
export const collapseScreenText = (screen: string): string => screen.replaceAll(/\s+/g, ' ').trim();

/** Whether raw terminal output contains the verdict of line 1. */
export const hasVerdict = (output: string): boolean => badgeLabels.some((word) => output.includes(` ${word} `));

export const isSampleShown = (screen: string): boolean => readVerdict(screen) !== undefined;

export const isHealthyShown = (screen: string): boolean => readVerdict(screen) === 'HEALTHY';

/** Whether a replay has reached its last sample. */
export const isReplayEndShown = (screen: string): boolean => /replay ended/.test(screen);

/**
 * Whether the screen shows a complete frame without an overlay: the verdict in line 1 and the keys in the last line.
 */
export function isFrameShown(screen: string): boolean {
  const lines = screen.split('\n');
  return isSampleShown(lines[0] ?? '') && /^\? help /.test(lines.at(-1) ?? '');
}

export const isHelpShown = (screen: string): boolean => /^Help\b/m.test(screen);

export const isEventLogShown = (screen: string): boolean => /^Event log /m.test(screen);

/** Counts the members in the table that respond, whether healthy or not. */
export function countRespondingMembers(screen: string): number {
  const [, rows = ''] = /^ {2}MEMBER .*\n((?:\S .*\n)*)/m.exec(screen) ?? [];
  return rows.match(/^[●▲] /gm)?.length ?? 0;
}

/** Returns the name in the selected row of the member table. */
export function readSelectedMember(terminal: Terminal): string | undefined {
  const lines = terminal.lines();
  return lines.find((line, row) => /^[●▲■○o!X?] /.test(line) && terminal.cell(row, 2).inverse)?.split(' ')[1];
}

/** Returns the first cell of `text`, or undefined if it is not on the screen. */
export function findCell(terminal: Terminal, text: string): Cell | undefined {
  const lines = terminal.lines();
  const row = lines.findIndex((line) => line.includes(text));
  return row < 0 ? undefined : terminal.cell(row, lines[row]?.indexOf(text) ?? 0);
}

/** Lists which of the four always-visible parts are missing. During maintenance, the table is one line lower. */
export function listMissingPanes(screen: string): string[] {
  const lines = screen.split('\n');
  const shift = Number(lines[1]?.startsWith(' Go on? ') === true);
  const head = lines[3 + shift] ?? '';
  const found = {
    table: /^ {2}(MEMBER|\+\d+) /.test(head),
    sparklines: /FSYNC.* p99 .*COMMIT.* p99/.test(head),
    counter: lines.slice(1 + shift, 3 + shift).some((line) => /leader changes \(\S+\): (\d+|-)$/.test(line)),
    alerts: lines.slice(4 + shift).some((line) => line.startsWith('Alerts: ')),
  };
  return Object.entries(found).flatMap(([pane, isPresent]) => (isPresent ? [] : pane));
}
