import { type Press, type Shown, without } from './press.ts';
import { heldOn, isBright, selectedMember, showsEnd, showsFrame, showsHelp } from './screen-words.ts';
import type { Terminal } from './terminal.ts';
import { endOf, fixture } from './top.ts';

/** The recording that the keys are pressed on, at 120x40. */
export const keyRecording = fixture('slow-disk');
const end = await endOf(keyRecording);

/** The words that the panes begin with, by digit; the others have no room at this size. */
const titles: Readonly<Record<string, string>> = {
  1: 'why ',
  3: 'fsync p99   cp-2',
  4: 'reads ',
  7: 'events',
  9: 'leaders, last',
};
const brightOn = (terminal: Terminal) => Object.keys(titles).filter((digit) => isBright(terminal, titles[digit] ?? ''));
const focused =
  (digit: string): Shown =>
  (_, terminal) =>
    brightOn(terminal).join() === digit;
/** Keys go to the member table, which marks no title. */
const noFocus: Shown = (screen, terminal) => /MEMBER/.test(screen) && brightOn(terminal).length === 0;
const absent = (digit: string) => without(new RegExp(titles[digit] ?? ''));
const selected =
  (name: string): Shown =>
  (_, terminal) =>
    selectedMember(terminal) === name;
const held =
  (age: string): Shown =>
  (screen) =>
    heldOn(screen) === age;
const noRoom = /zoomed because it does not fit next to the other panes/;
const whole = /MEMBER[\s\S]*events/;
const paced = /: not available in replay/;
const playedOut = /: the recording has ended/;

/** ★ What each key does on a recording that has come to its end; the screen is the same again after each list. */
export const keyScripts: Readonly<Record<string, readonly Press[]>> = {
  'help, header, density': [
    ['?', showsHelp],
    ['esc', showsFrame],
    ['h', showsHelp],
    ['?', showsFrame],
    ['H', /^.*\n\nwhy /],
    ['H', /^.*\nReads and writes work.*\n\nwhy /],
    ['v', /layout: wide/],
    ['v', /layout: compact/],
    ['v', /layout: normal/],
    ['D', /D: not available in replay/],
    ['X', /X: not available in replay/],
    ['esc', showsFrame],
  ],
  'pausing and stepping': [
    ['space', held('STOPPED')],
    ['space', showsEnd],
    ['p', held('STOPPED')],
    ['Z', showsEnd],
    ['z', held('STOPPED')],
    ['[', held('1s')],
    ['T', held('2s')],
    [']', held('1s')],
    ['t', held('STOPPED')],
    ['t', /t: this is the newest sample/],
    ['{', held('10s')],
    ['}', held('STOPPED')],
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
    ['b', (screen) => heldOn(screen) === 'STOPPED' && screen.includes(end), `${end}\r`],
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
    ['tab', focused('3')],
    ['right', focused('4')],
    ['shift-tab', focused('3')],
    ['left', noFocus],
    ...Object.keys(titles).flatMap((digit): Press[] => [
      [digit, focused(digit)],
      [digit, absent(digit)],
      [digit, focused(digit)],
    ]),
    ['2', noFocus],
    ['2', without(/MEMBER/)],
    ['2', noFocus],
    ['5', noRoom],
    ['e', whole],
    ['6', noRoom],
    ['esc', whole],
    ['8', /drain[\s\S]*zoomed because it does not fit next to the other panes/],
    ['esc', whole],
    ['0', /writers[\s\S]*zoomed because it does not fit next to the other panes/],
    ['esc', whole],
    ['W', /writers\nWriters are read from etcd's WAL/],
    ['W', whole],
    ['e', without(/events/)],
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
    ['f', /MEMBER .* ms +lag/],
    ['f', /^Columns /m],
    ['down', /^> \[ \] commit/m],
    ['enter', /^> \[x\] commit/m],
    ['space', /^> \[~\] commit/m],
    ['esc', /MEMBER .* ms {2}commit/],
  ],
  'window, metric and scale of charts': [
    ['w', /window 300 s/],
    ['w', /window 900 s/],
    // The last commits alone were slower.
    ['w', /^. cp-2 .* 254! [\s\S]*window 30 s/m],
    ['w', /^. cp-2 .* 253! [\s\S]*window 60 s/m],
    ['c', /^reads [\s\S]*^fsync p99 [\s\S]*chart: reads and writes/m],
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
    ['a', (_, terminal) => !isBright(terminal, '▲ cp-2: slow') && isBright(terminal, '▲ cp-2   ')],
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
export const keysElsewhere = ['O', 'q', 'ctrl-c', 'ctrl-z', 'ctrl-l', 'o', 'y'];
