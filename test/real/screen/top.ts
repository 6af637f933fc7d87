import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { badgeLabels } from '../../../src/model/summary/state-definition.ts';
import type { LabCluster } from '../../lab/lab-cluster.ts';
import { waitForLeader } from '../../lab/leadership.ts';
import { eventually } from '../../lab/wait.ts';
import { openProgram } from '../../terminal/program.ts';
import { heldOn, showsFrame, showsHelp, showsLog } from '../../terminal/screen-words.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { flagsWith } from '../scenarios/program.ts';
import { roomForTheMachine } from '../scenarios/room.ts';

/** `etcdoc top` of the bundled program on a lab cluster, on a terminal of 80x24, as a person has it. */
export type Top = Terminal & {
  /** The screen with every one of these texts and patterns on it. */
  readonly shows: (...wanted: readonly (string | RegExp)[]) => Promise<string>;
  /** Waits until the row of the member that etcd has as its leader says so. */
  readonly showsLeader: () => Promise<void>;
  /** The page of all that happened with every one of these in it, at its key. */
  readonly logs: (...wanted: readonly (string | RegExp)[]) => Promise<void>;
  /** Help, back, pause and live again: each key acts while the fault lasts. */
  readonly keysAnswer: () => Promise<void>;
  /** `q` ends with code 0 and gives the terminal back. */
  readonly quits: () => Promise<void>;
  readonly stop: () => Promise<void>;
};

/** Starts it; these flags win, also over the endpoints of the cluster. Nothing of the machine's own disk decides what is slow. */
export async function openTop(cluster: LabCluster, flags: readonly string[] = []): Promise<Top> {
  const config = join(cluster.directory, 'etcdoc.yaml');
  writeFileSync(config, JSON.stringify({ thresholds: roomForTheMachine }));
  const words = ['top', '-d', '1', '-w', '6', '--config', config, ...flagsWith(cluster, flags)];
  const terminal = await openProgram(words);
  let written = '';
  const shows: Top['shows'] = (...wanted) =>
    terminal.until((screen) => wanted.every((one) => has(screen, one)), wanted.map(String).join(', '));
  const key = async (keys: string, wanted: (screen: string) => boolean, what: string) => {
    terminal.send(keys);
    await terminal.until(wanted, what);
  };
  const noTrace = () => {
    written += terminal.takeOutput();
    expect(written).not.toMatch(/\bat .*\.m?[jt]sx?:\d+|Error: |node:internal|ERROR/);
  };
  return Object.assign(terminal, {
    shows,
    showsLeader: async () => {
      const isShown = async () => row((await waitForLeader(cluster)).name, 'well', 'leader ').test(terminal.screen());
      await eventually(isShown, { label: 'the leader on the screen', intervalMs: 250 });
    },
    logs: async (...wanted: readonly (string | RegExp)[]) => {
      await key('l', showsLog, 'the event log');
      await shows(...wanted);
      await key('\x1b', showsFrame, 'the event log gone');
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

/** The verdict in line 1. */
export const verdict = (word: (typeof badgeLabels)[number]): RegExp => new RegExp(`^ ${word} `);

/** The verdict HEALTHY, with a healthy row for each member. */
export const healthy = ({ members }: LabCluster): RegExp[] => [
  verdict('HEALTHY'),
  ...members.map(({ name }) => row(name, 'well')),
];

/** A line of the event log about this member. */
export const event = (label: string, sign: keyof typeof signs): RegExp =>
  new RegExp(`^ *[\\d:]+ +${signs[sign]} .*\\b${label}\\b`, 'm');
