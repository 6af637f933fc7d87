import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { removeAtExit } from '../children.ts';
import { encodeKey } from '../terminal/press.ts';
import { openProgram } from '../terminal/program.ts';
import type { Terminal } from '../terminal/terminal.ts';
import type { Contract } from './contract.ts';

const recording = join(import.meta.dirname, '../../test/fixtures/recordings/basics/slow-disk.ndjson.gz');

type Effect = {
  readonly keys: string;
  /** Identifies the effect in the records, so it cannot be reworded. */
  readonly does: string;
  /** Keys to press first. */
  readonly first?: string;
  /** Matches the resulting screen in every release. If it is absent, any change of the screen counts. */
  readonly shows?: RegExp;
  /** The key that reverts the effect (default: Esc). After 'stays', the program is restarted for the next key. */
  readonly undo?: string;
};

/** The effect of each key at the end of a replay. */
const effects: readonly Effect[] = [
  { keys: '? h', does: 'help', shows: /^(?:Help|== HELP)\b/m },
  { keys: 'v', does: 'another layout', shows: /layout: wide/, undo: 'stays' },
  { keys: 'H', does: 'another header', undo: 'H' },
  { keys: 'D', does: 'diagnostics', shows: /D: (?:a recording cannot be asked|not available in replay)/ },
  { keys: 'space p z Z', does: 'hold the screen', shows: /PAUSED|STOPPED/, undo: 'space' },
  { keys: '[ T', does: 'a sample back', shows: /PAUSED -1s|1s AGO/, undo: 'L' },
  { keys: '{', does: 'ten samples back', shows: /PAUSED -10s|10s AGO/, undo: 'end' },
  { keys: '] t }', does: 'forward in time', shows: /this is the newest sample/ },
  { keys: 'L', does: 'back to the present', shows: /this is live already|already live/ },
  { keys: 'b', does: 'jump to a time', shows: /jump to/ },
  { keys: '+ = -', does: 'another pace', shows: /the recording (?:is at its end|has ended)/ },
  { keys: 'd r', does: 'another interval, a sample now', shows: /keeps the interval|not available in replay/ },
  { keys: 'e', does: 'one pane alone', undo: 'e' },
  { keys: 's > <', does: 'another order', shows: /sorted by/, undo: 'stays' },
  { keys: 'I', does: 'the order turned round', undo: 'I' },
  { keys: 'f', does: 'choose columns', shows: /^(?:== COLUMNS|Columns) /m },
  { keys: 'w', does: 'another window', shows: /window \d+ s/, undo: 'stays' },
  { keys: 'c', does: 'another chart', shows: /chart: /, undo: 'stays' },
  { keys: 'A', does: 'another scale', shows: /scale by (?:what is visible|visible values)/, undo: 'stays' },
  { keys: 'm', does: 'a mark', shows: /takes no new marks|not available in replay/ },
  { keys: '/', does: 'a filter', shows: /filter: _/ },
  { keys: 'n N', does: 'the next match', shows: /no filter is set/ },
  { keys: 'l', does: 'the whole log', shows: /^(?:== EVENT LOG|What happened, all of it|Event log) /m },
  { keys: 'R', does: 'record', shows: /a replay is a recording already|R: not available in replay/ },
  { keys: 'V', does: 'the view for the config file', shows: /for the config file$|^Current view settings$/m },
  { keys: 'W', does: 'who writes', shows: /^(?:who writes|writers|(?:\[0\] )?Top writers)$/m, undo: 'stays' },
  {
    keys: 'enter',
    does: 'everything about the trouble',
    shows: /^(?:What is wrong, why, and all steps|Problems, evidence and steps)$/m,
  },
  {
    keys: 'enter',
    does: 'everything about the selected member',
    first: 'g',
    undo: 'stays',
    shows: /^(?:== MEMBER|Member) cp-1/m,
  },
  { keys: 'M', does: 'all metric families', shows: /etcd_server_|metrics pages?/ },
  { keys: 'X', does: 'an action', shows: /^ *X: /m },
  { keys: 'O', does: 'an HTML report', shows: /\.html/, undo: 'stays' },
  { keys: 'o', does: 'the sample as JSON', undo: 'stays' },
  { keys: 'x', does: 'hide what is over', undo: 'stays' },
];

/** Text that identifies each pane when it is zoomed. The names are in the records, so they cannot be reworded. */
const panes: Readonly<Record<string, RegExp>> = {
  'what is wrong': /^why |[=-] 6 DIAGNOSIS/m,
  members: /\bMEMBER\b/,
  'fsync p99': /^fsync p99 |^(?:\[\d\] )?WAL fsync|[=-] [13] WAL fsync/m,
  'commit p99': /^commit p99 |^(?:\[\d\] )?Backend commit|[=-] 2 backend commit/m,
  'round trips': /[=-] 4 PEER RTT/,
  'apply backlog': /[=-] 8 apply backlog/,
  load: /[=-] 0 LOAD/,
  'reads and writes': /^reads |^(?:\[\d\] )?Writes /m,
  database: /^database |^(?:\[\d\] )?Database /m,
  'what happened': /^what happened|^events|\bEvents$|[=-] 7 EVENTS/m,
  'what one may do': /^drain /m,
  'who led': /^leaders, last|^(?:\[9\] )?Leaders|[=-] 5 LEADER/m,
  'who writes': /^(?:who writes|writers|(?:\[0\] )?Top writers)$/m,
};

/** Lists the effect of each screen key, and the pane that each digit selects. */
export async function probeScreenKeys(): Promise<Contract> {
  return { effects: await probeKeyEffects(), panes: await probePaneDigits() };
}

async function probeKeyEffects(): Promise<Contract> {
  const found: string[] = [];
  let terminal = await openFinishedReplay();
  for (const { keys, does, first, shows, undo = 'esc' } of effects)
    for (const key of keys.split(' ')) {
      const before = terminal.screen();
      press(terminal, first === undefined ? key : `${first} ${key}`);
      const hasEffect = await waitForScreen(terminal, (screen) => shows?.test(screen) ?? screen !== before);
      if (hasEffect) {
        found.push(`${key}: ${does}`);
        if (undo !== 'stays') {
          press(terminal, undo);
          if (await waitForScreen(terminal, (screen) => screen === before)) continue;
        }
      }
      await terminal.close();
      terminal = await openFinishedReplay();
    }
  await terminal.close();
  return found;
}

async function probePaneDigits(): Promise<Contract> {
  const found: string[] = [];
  for (const digit of '1234567890') {
    const terminal = await openFinishedReplay();
    // Another pane is focused first, because the digit of the focused pane would hide it.
    press(terminal, `${digit === '7' ? '1' : '7'} ${digit} n`);
    // The response to `n` proves that the digit was handled.
    await terminal.until((screen) => /no filter is set/.test(screen), `the answer to n after ${digit}`);
    // A pane that does not fit beside the others is already zoomed.
    if (listVisiblePanes(terminal.screen()).length > 1) press(terminal, 'e');
    if (await waitForScreen(terminal, (screen) => listVisiblePanes(screen).length === 1))
      found.push(`${digit}: ${listVisiblePanes(terminal.screen())}`);
    await terminal.close();
  }
  return found;
}

const listVisiblePanes = (screen: string): readonly string[] =>
  Object.keys(panes).filter((name) => panes[name]?.test(screen));

async function openFinishedReplay(): Promise<Terminal> {
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-released-'));
  removeAtExit(directory);
  const terminal = await openProgram(['top', '--replay', recording, '--speed', '100000'], {
    columns: 120,
    rows: 40,
    // Some keys write files.
    cwd: directory,
    env: { HOME: '/nonexistent', XDG_CONFIG_HOME: '/nonexistent' },
  });
  await terminal.until((screen) => /replay ended/i.test(screen), 'the end of the recording');
  return terminal;
}

function press(terminal: Terminal, keys: string): void {
  for (const key of keys.split(' ')) terminal.send(encodeKey(key));
}

/** Returns false if the screen does not match within ten seconds. */
const waitForScreen = (terminal: Terminal, wanted: (screen: string) => boolean): Promise<boolean> =>
  terminal.until(wanted, '', 10_000).then(
    () => true,
    () => false,
  );
