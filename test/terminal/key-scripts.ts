import { type Press, type Shown, without } from './press.ts';
import { cellAt, heldOn, selectedMember, showsEnd, showsFrame, showsHelp } from './screen-words.ts';
import type { Terminal } from './terminal.ts';
import { endOf, fixture } from './top.ts';

/** The recording that the keys are pressed on, at 120x40. */
export const keyRecording = fixture('slow-disk');
const end = await endOf(keyRecording);

/** The titles of the panes that have room at this size, by digit. */
const titles: Readonly<Record<string, string>> = {
  1: 'Alerts',
  3: 'WAL fsync p99   ',
  4: 'Writes',
  7: 'Events',
};
const focusedOn = (terminal: Terminal) =>
  Object.keys(titles).filter((digit) => cellAt(terminal, titles[digit] ?? '')?.inverse);
const focused =
  (digit: string): Shown =>
  (_, terminal) =>
    focusedOn(terminal).join() === digit;
/** Keys go to the member table, which has no title. */
const noFocus: Shown = (screen, terminal) => /MEMBER/.test(screen) && focusedOn(terminal).length === 0;
const absent =
  (digit: string): Shown =>
  (screen) =>
    !screen.includes(titles[digit] ?? '') && screen.includes(`hidden; ${digit} undoes this`);
const selected =
  (name: string): Shown =>
  (_, terminal) =>
    selectedMember(terminal) === name;
const held =
  (age: string): Shown =>
  (screen) =>
    heldOn(screen) === age;
const noRoom = /zoomed; Esc goes back/;
const whole = /MEMBER[\s\S]*Events/;
const paced = /: not available in replay/;
const playedOut = /: the recording has ended/;

/** What each key does on a recording that has come to its end; the screen is the same again after each list. */
export const keyScripts: Readonly<Record<string, readonly Press[]>> = {
  'help, header, density': [
    ['?', showsHelp],
    ['esc', showsFrame],
    ['f1', showsHelp],
    ['esc', showsFrame],
    ['h', showsHelp],
    ['?', showsFrame],
    ['H', /^.*\n\n {2}MEMBER /],
    ['H', /^.*\nReads and writes work.*\n\n {2}MEMBER /],
    ['v', /layout: wide/],
    ['v', /layout: compact/],
    ['v', /layout: normal/],
    ['D', /D: not available in replay/],
    ['X', /X: not available in replay/],
    ['esc', showsFrame],
  ],
  'pausing and stepping': [
    ['space', held('PAUSED')],
    ['space', showsEnd],
    ['p', held('PAUSED')],
    ['Z', showsEnd],
    ['z', held('PAUSED')],
    ['[', held('1s')],
    ['T', held('2s')],
    [']', held('1s')],
    ['t', held('PAUSED')],
    ['t', /t: this is the newest sample/],
    ['{', held('10s')],
    ['}', held('PAUSED')],
    ['L', showsEnd],
    ['L', /L: already live/],
    [']', /\]: this is the newest sample/],
    ['[', held('1s')],
    ['end', showsEnd],
    ['[', held('1s')],
    ['esc', showsEnd],
  ],
  'jumping, and the interval of a recording': [
    ['b', /jump to .*_/],
    ['esc', without(/jump to/)],
    ['b', held('10s'), '-10s\r'],
    ['b', /invalid time "x"; use 14:01 or -5m/, 'x\r'],
    ['b', (screen) => heldOn(screen) === 'PAUSED' && screen.includes(end), `${end}\r`],
    ['L', showsEnd],
    ['+', new RegExp(`\\+${playedOut.source}`)],
    ['=', new RegExp(`=${playedOut.source}`)],
    ['-', new RegExp(`-${playedOut.source}`)],
    ['d', new RegExp(`d${paced.source}`)],
    ['r', new RegExp(`r${paced.source}`)],
    ['m', /m: not available in replay/],
    ['R', /R: not available in replay/],
    ['esc', without(/not available in replay/)],
  ],
  'focus, hiding and the zoom': [
    ['tab', focused('1')],
    ['right', focused('3')],
    ['shift-tab', focused('1')],
    ['left', noFocus],
    ...Object.keys(titles).flatMap((digit): Press[] => [
      [digit, focused(digit)],
      [digit, absent(digit)],
      [digit, focused(digit)],
    ]),
    ['2', noFocus],
    ['2', /^members hidden: 2 shows them$/m],
    ['2', noFocus],
    ['5', noRoom],
    ['e', whole],
    ['6', noRoom],
    ['9', /Leaders\ncp-1 +▇+\n/],
    ['esc', whole],
    ['8', /drain[\s\S]*zoomed; Esc goes back/],
    ['esc', whole],
    ['0', /writers[\s\S]*zoomed; Esc goes back/],
    ['esc', whole],
    ['W', /Top writers\nWriters are read from etcd's WAL/],
    ['W', whole],
    ['e', without(/Events/)],
    ['e', whole],
    ['3', focused('3')],
    ['e', without(/MEMBER/)],
    ['esc', whole],
    ['esc', noFocus],
  ],
  'moving in the member table': [
    ['down', selected('cp-1')],
    ['j', selected('cp-2')],
    ['j', selected('cp-3')],
    ['up', selected('cp-2')],
    ['k', selected('cp-1')],
    ['pagedown', selected('cp-3')],
    ['pageup', selected('cp-1')],
    ['G', selected('cp-3')],
    ['g', selected('cp-1')],
    ['end', selected('cp-3')],
    ['home', selected('cp-1')],
  ],
  'what the cursor is on, sort and columns': [
    ['enter', /^Problems, evidence and steps$/m],
    ['esc', showsFrame],
    ['g', selected('cp-1')],
    ['enter', /^Member cp-1$/m],
    ['esc', showsFrame],
    ['s', /sorted by health/],
    ['>', /sorted by role/],
    ['<', /sorted by health/],
    ['<', /sorted by name/],
    ['I', /^. cp-3 .*\n. cp-2 .*\n. cp-1 /m],
    ['I', /^. cp-1 .*\n. cp-2 .*\n. cp-3 /m],
    ['f', /^Columns /m],
    ['down', /^> \[~\] commit/m],
    ['space', /^> \[ \] commit/m],
    ['f', /MEMBER .* FSYNC p99 \S+ +LAG/],
    ['f', /^Columns /m],
    ['down', /^> \[ \] commit/m],
    ['enter', /^> \[x\] commit/m],
    ['space', /^> \[~\] commit/m],
    ['esc', /MEMBER .* COMMIT p99/],
  ],
  'window, metric and scale of charts': [
    ['w', /window 300 s/],
    ['w', /window 900 s/],
    // The last commits alone were slower.
    ['w', /^. cp-2 .* 254 ms! [\s\S]*window 30 s/m],
    ['w', /^. cp-2 .* 253 ms! [\s\S]*window 60 s/m],
    ['c', /^WAL fsync [\s\S]*^Writes [\s\S]*chart: reads and writes/m],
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
    ['esc', without(/with cp-2/)],
    ['/', /filter: abd_/, 'abc\x7fd'],
    ['ctrl-u', /filter: _/],
    ['esc', without(/filter: _/)],
    ['a', (_, terminal) => !cellAt(terminal, '▲ cp-2: WAL')?.bold && cellAt(terminal, '▲ cp-2   ')?.bold === true],
    ['a', /a: no alert needs acknowledging/],
    ['l', /^Event log {3}2 events /m],
    ['enter', /^ +[\d:]+ {2}cp-2 WAL fsync/m],
    ['l', showsFrame],
    ['V', /^Current view settings$/m],
    ['esc', showsFrame],
    ['x', without(/started: 3 members/)],
    ['x', /started: 3 members/],
  ],
};

/** Keys that are pressed elsewhere: they end or stop the program, write files, or paint again. */
export const keysElsewhere = ['O', 'q', 'ctrl-c', 'f10', 'ctrl-z', 'ctrl-l', 'o', 'y'];
