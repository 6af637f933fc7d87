import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { LabCluster } from '../../lab/lab-cluster.ts';
import { openProgram } from '../../terminal/program.ts';
import { heldOn, showsFrame, showsHelp, showsLog } from '../../terminal/screen-words.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { flagsWith } from '../scenarios/program.ts';
import { roomForTheMachine } from '../scenarios/room.ts';

/** `etcdoc top` of the bundled program on a lab cluster, on a terminal of 80x24, as a person has it. */
export type Top = Terminal & {
  /** The screen with every one of these texts and patterns on it. */
  readonly shows: (...wanted: readonly (string | RegExp)[]) => Promise<string>;
  /** The page of all that happened with every one of these in it, at its key. */
  readonly logs: (...wanted: readonly (string | RegExp)[]) => Promise<void>;
  /** That page with this text among the single events of one of its lines. */
  readonly logsEvent: (text: string) => Promise<void>;
  /** Help, back, pause and live again: each key acts while the fault lasts. */
  readonly keysAnswer: () => Promise<void>;
  /** `q` ends with code 0 and gives the terminal back. */
  readonly quits: () => Promise<void>;
  readonly stop: () => Promise<void>;
};

/** How long a key may take on a busy machine; far less than the deadline of a member that does not answer would add up to. */
const answerMs = 4_000;

/** Starts it; these flags win, also over the endpoints of the cluster. Nothing of the machine's own disk decides what is slow. */
export async function openTop(cluster: LabCluster, flags: readonly string[] = []): Promise<Top> {
  const config = join(cluster.directory, 'etcdoc.yaml');
  writeFileSync(config, JSON.stringify({ thresholds: { metrics: roomForTheMachine.metrics } }));
  const words = ['top', '-d', '1', '-w', '8', '--config', config, ...flagsWith(cluster, flags)];
  const terminal = await openProgram(words);
  let written = '';
  const shows: Top['shows'] = (...wanted) =>
    terminal.until((screen) => wanted.every((one) => has(screen, one)), wanted.map(String).join(', '), 30_000);
  const key = async (keys: string, wanted: (screen: string) => boolean, what: string) => {
    terminal.send(keys);
    await terminal.until(wanted, what, answerMs);
  };
  const noTrace = () => {
    written += terminal.takeOutput();
    expect(written).not.toMatch(/\bat .*\.m?[jt]sx?:\d+|Error: |node:internal|ERROR/);
  };
  return Object.assign(terminal, {
    shows,
    logs: async (...wanted: readonly (string | RegExp)[]) => {
      await key('l', showsLog, 'the event log');
      await shows(...wanted);
      await key('\x1b', showsFrame, 'the event log gone');
    },
    logsEvent: async (text: string) => {
      await key('l', showsLog, 'the event log');
      await key('/', (screen) => screen.includes('filter: _'), 'the prompt');
      // Letter by letter: an ENTER right behind pasted text is a part of it.
      for (const [at, letter] of [...text].entries())
        await key(letter, (screen) => screen.includes(`filter: ${text.slice(0, at + 1)}_`), 'a letter');
      await shows(/ [1-9] with /);
      await key('\r', (screen) => screen.includes('open, close'), 'the prompt gone');
      terminal.send('\r');
      await shows(new RegExp(`^ +[\\d:]+ .*${text}`, 'm'));
      await key('l', showsFrame, 'the event log gone');
      await key('\x1b', (screen) => !screen.includes('clear filter'), 'the filter gone');
    },
    keysAnswer: async () => {
      await key('?', showsHelp, 'the help');
      await key('\x1b', showsFrame, 'the help gone');
      await key(' ', (screen) => heldOn(screen) !== undefined, 'the display held');
      await key(' ', (screen) => heldOn(screen) === undefined, 'live again');
      noTrace();
    },
    quits: async () => {
      expect(terminal.alternateScreen).toBe(true);
      terminal.send('q');
      expect(await terminal.exited).toEqual({ code: 0, signal: 0 });
      await terminal.until(() => !terminal.alternateScreen, 'the main screen');
      expect(terminal.cursorHidden).toBe(false);
      expect(terminal.screen().trim()).toBe('');
      noTrace();
    },
    stop: () => terminal.close(),
  });
}

function has(screen: string, wanted: string | RegExp): boolean {
  return typeof wanted === 'string' ? screen.includes(wanted) : wanted.test(screen);
}

const signs = { well: '●', attention: '▲', down: '■' } as const;

/** The table's row of a member, with the sign of its state, and what follows its name. */
export function row(label: string, sign: keyof typeof signs, more = ''): RegExp {
  return new RegExp(`^${signs[sign]} ${label} +${more}`, 'm');
}

/** Line 1 while nothing is wrong. */
export const wellWith = (members: number): RegExp =>
  new RegExp(`^ HEALTHY  All ${members} members answer.* live `, 'm');
