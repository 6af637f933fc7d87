import { type KeyPress, lacksPattern, type ScreenCondition } from '../../lab/terminal/press.ts';
import {
  findCell,
  isFrameShown,
  isHelpShown,
  isReplayEndShown,
  readPauseLabel,
  readSelectedMember,
} from '../../lab/terminal/screen-queries.ts';
import type { Terminal } from '../../lab/terminal/terminal.ts';
import { readEndTime, resolveRecording } from './top.ts';

/** The key scripts expect this recording in a 120x40 terminal. */
export const keyRecording = resolveRecording('slow-disk');
const endTime = await readEndTime(keyRecording);

/** The titles of the panes that fit at this size, by their digit key. */
const titles: Readonly<Record<string, string>> = {
  1: 'Alerts',
  3: 'WAL fsync in ms   ',
  4: 'Writes',
  7: 'Events',
};
const listFocusedPanes = (terminal: Terminal) =>
  Object.keys(titles).filter((digit) => findCell(terminal, titles[digit] ?? '')?.inverse);
const isFocused =
  (digit: string): ScreenCondition =>
  (_, terminal) =>
    listFocusedPanes(terminal).join() === digit;
/** The member table has the focus. It has no title, so no title is highlighted. */
const isTableFocused: ScreenCondition = (screen, terminal) =>
  /MEMBER/.test(screen) && listFocusedPanes(terminal).length === 0;
const isHidden =
  (digit: string): ScreenCondition =>
  (screen) =>
    !screen.includes(titles[digit] ?? '') && screen.includes(`hidden; ${digit} undoes this`);
const isSelected =
  (name: string): ScreenCondition =>
  (_, terminal) =>
    readSelectedMember(terminal) === name;
const isPausedAt =
  (age: string): ScreenCondition =>
  (screen) =>
    readPauseLabel(screen) === age;
const zoomed = /zoomed; Esc goes back/;
const fullLayout = /MEMBER[\s\S]*Events/;
const notInReplay = /: not available in replay/;
const recordingEnded = /: the recording has ended/;

/** Key presses and their expected effects on a finished replay. Each script restores the screen that it started on. */
export const keyScripts: Readonly<Record<string, readonly KeyPress[]>> = {
  'help, header, density': [
    ['?', isHelpShown],
    ['esc', isFrameShown],
    ['f1', isHelpShown],
    ['esc', isFrameShown],
    ['h', isHelpShown],
    ['?', isFrameShown],
    ['H', /^.*\n\n {2}MEMBER /],
    ['H', /^.*\nReads and writes work.*\n\n {2}MEMBER /],
    ['v', /layout: wide/],
    ['v', /layout: compact/],
    ['v', /layout: normal/],
    ['D', /D: not available in replay/],
    ['X', /X: not available in replay/],
    ['esc', isFrameShown],
  ],
  'pausing and stepping': [
    ['space', isPausedAt('PAUSED')],
    ['space', isReplayEndShown],
    ['p', isPausedAt('PAUSED')],
    ['Z', isReplayEndShown],
    ['z', isPausedAt('PAUSED')],
    ['[', isPausedAt('1s')],
    ['T', isPausedAt('2s')],
    [']', isPausedAt('1s')],
    ['t', isPausedAt('PAUSED')],
    ['t', /t: this is the newest sample/],
    ['{', isPausedAt('10s')],
    ['}', isPausedAt('PAUSED')],
    ['L', isReplayEndShown],
    ['L', /L: already live/],
    [']', /\]: this is the newest sample/],
    ['[', isPausedAt('1s')],
    ['end', isReplayEndShown],
    ['[', isPausedAt('1s')],
    ['esc', isReplayEndShown],
  ],
  'jumping, and the interval of a recording': [
    ['b', /jump to .*_/],
    ['esc', lacksPattern(/jump to/)],
    ['b', isPausedAt('10s'), '-10s\r'],
    ['b', /invalid time "x"; use 14:01 or -5m/, 'x\r'],
    ['b', (screen) => readPauseLabel(screen) === 'PAUSED' && screen.includes(endTime), `${endTime}\r`],
    ['L', isReplayEndShown],
    ['+', new RegExp(`\\+${recordingEnded.source}`)],
    ['=', new RegExp(`=${recordingEnded.source}`)],
    ['-', new RegExp(`-${recordingEnded.source}`)],
    ['d', new RegExp(`d${notInReplay.source}`)],
    ['r', new RegExp(`r${notInReplay.source}`)],
    ['m', /m: not available in replay/],
    ['R', /R: not available in replay/],
    ['esc', lacksPattern(/not available in replay/)],
  ],
  'focus, hiding and the zoom': [
    ['tab', isFocused('1')],
    ['right', isFocused('3')],
    ['shift-tab', isFocused('1')],
    ['left', isTableFocused],
    ...Object.keys(titles).flatMap((digit): KeyPress[] => [
      [digit, isFocused(digit)],
      [digit, isHidden(digit)],
      [digit, isFocused(digit)],
    ]),
    ['2', isTableFocused],
    ['2', /^members hidden: 2 shows them$/m],
    ['2', isTableFocused],
    ['5', zoomed],
    ['e', fullLayout],
    ['6', zoomed],
    ['9', /Leaders\ncp-1 +▇+\n/],
    ['esc', fullLayout],
    ['8', /drain[\s\S]*zoomed; Esc goes back/],
    ['esc', fullLayout],
    ['0', /writers[\s\S]*zoomed; Esc goes back/],
    ['esc', fullLayout],
    ['W', /Top writers\nWriters are read from etcd's WAL/],
    ['W', fullLayout],
    ['e', lacksPattern(/Events/)],
    ['e', fullLayout],
    ['3', isFocused('3')],
    ['e', lacksPattern(/MEMBER/)],
    ['esc', fullLayout],
    ['esc', isTableFocused],
  ],
  'moving in the member table': [
    ['down', isSelected('cp-1')],
    ['j', isSelected('cp-2')],
    ['j', isSelected('cp-3')],
    ['up', isSelected('cp-2')],
    ['k', isSelected('cp-1')],
    ['pagedown', isSelected('cp-3')],
    ['pageup', isSelected('cp-1')],
    ['G', isSelected('cp-3')],
    ['g', isSelected('cp-1')],
    ['end', isSelected('cp-3')],
    ['home', isSelected('cp-1')],
  ],
  'what the cursor is on, sort and columns': [
    ['enter', /^Problems, evidence and steps$/m],
    ['esc', isFrameShown],
    ['g', isSelected('cp-1')],
    ['enter', /^Member cp-1, /m],
    ['esc', isFrameShown],
    ['s', /sorted by health/],
    ['>', /sorted by role/],
    ['<', /sorted by health/],
    ['<', /sorted by name/],
    ['I', /^. cp-3 .*\n. cp-2 .*\n. cp-1 /m],
    ['I', /^. cp-1 .*\n. cp-2 .*\n. cp-3 /m],
    ['f', /^Columns /m],
    ['down', /^> \[~\] commit/m],
    ['space', /^> \[ \] commit/m],
    ['f', /MEMBER .* FSYNC mean.* p99 +(USUAL +)?LAG/],
    ['f', /^Columns /m],
    ['down', /^> \[ \] commit/m],
    ['enter', /^> \[x\] commit/m],
    ['space', /^> \[~\] commit/m],
    ['esc', /MEMBER .* COMMIT (mean|avg)/],
  ],
  'window, metric and scale of charts': [
    ['w', /window 300 s/],
    ['w', /window 900 s/],
    ['w', /COMMIT.* p99 \(30s\)[\s\S]*window 30 s/],
    ['w', /COMMIT.* p99 {2}[\s\S]*window 60 s/],
    ['c', /^Writes [\s\S]*^WAL fsync [\s\S]*chart: reads and writes/m],
    ['A', /scale by visible values/],
    ['A', /scale by thresholds/],
  ],
  'all metrics': [
    ['M', /^etcd metrics {3}\d+ families[\s\S]*^Only the families in the samples/m],
    ['M', /^ *MEMBER /m],
  ],
  'events and what leaves the screen': [
    ['n', /n: no filter is set; press \/ to set one/],
    ['N', /N: no filter is set; press \/ to set one/],
    ['/', /1 with cp-2\n[\s\S]*filter: cp-2_/, 'cp-2'],
    ['enter', /1 with cp-2\n[\s\S]*Esc clear filter/],
    ['esc', lacksPattern(/with cp-2/)],
    ['/', /filter: abd_/, 'abc\x7fd'],
    ['ctrl-u', /filter: _/],
    ['esc', lacksPattern(/filter: _/)],
    ['a', (_, terminal) => !findCell(terminal, '▲ cp-2: WAL')?.bold && findCell(terminal, '▲ cp-2   ')?.bold === true],
    ['a', /a: no alert needs acknowledging/],
    ['l', /^Event log {3}2 events /m],
    ['enter', /^ +[\d:]+ {2}cp-2 WAL fsync/m],
    ['l', isFrameShown],
    ['E', /^A recording has no server log/m],
    ['E', isFrameShown],
    ['V', /^Current view settings$/m],
    ['esc', isFrameShown],
    ['x', /ongoing only/],
    ['x', lacksPattern(/ongoing only/)],
  ],
};

/** The keys that other tests cover, because they quit or suspend the program, write files or repaint. */
export const keysTestedElsewhere = ['O', 'q', 'ctrl-c', 'f10', 'ctrl-z', 'ctrl-l', 'o', 'y'];
