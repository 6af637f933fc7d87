import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { waitForLeader } from '../../../lab/cluster/leadership.ts';
import { openProgram } from '../../../lab/terminal/program.ts';
import { isEventLogShown, isFrameShown, isHelpShown, readPauseLabel } from '../../../lab/terminal/screen-queries.ts';
import type { Terminal } from '../../../lab/terminal/terminal.ts';
import { eventually } from '../../../lab/wait.ts';
import type { badgeLabels } from '../../../src/model/summary/state-definition.ts';
import { lenientThresholds } from '../../scenarios/lenient-thresholds.ts';
import { buildClusterFlags } from '../../scenarios/program.ts';

type TopActions = {
  /** Waits until the screen has all these texts and patterns, and returns it. */
  readonly waitForText: (...wanted: readonly (string | RegExp)[]) => Promise<string>;
  /** Waits until the member table shows the same leader as etcd reports. */
  readonly waitForLeaderRow: () => Promise<void>;
  /** Opens the event log, waits until it has all these texts and patterns, and closes it. */
  readonly waitForEvents: (...wanted: readonly (string | RegExp)[]) => Promise<void>;
  /** Opens and closes the help, then pauses and resumes, to check that the keys still work. */
  readonly expectKeysWork: () => Promise<void>;
  /** Presses `q`, and expects exit code 0 and a restored terminal. */
  readonly expectCleanQuit: () => Promise<void>;
  readonly stop: () => Promise<void>;
};

/** `etcdoc top` on a lab cluster, in an 80x24 terminal. */
export type Top = Terminal & TopActions;

/** Starts `etcdoc top` with lenient thresholds. `flags` override the defaults, including the cluster's endpoints. */
export async function openTop(cluster: LabCluster, flags: readonly string[] = []): Promise<Top> {
  const config = join(cluster.directory, 'etcdoc.yaml');
  writeFileSync(config, JSON.stringify({ thresholds: lenientThresholds }));
  const args = ['top', '-d', '1', '-w', '6', '--config', config, ...buildClusterFlags(cluster, flags)];
  const terminal = await openProgram(args);
  let output = '';
  const waitForAll: Top['waitForText'] = (...wanted) =>
    terminal.until((screen) => wanted.every((pattern) => matches(screen, pattern)), wanted.map(String).join(', '));
  const press = async (keys: string, wanted: (screen: string) => boolean, label: string) => {
    terminal.send(keys);
    await terminal.until(wanted, label);
  };
  const expectNoStackTrace = () => {
    output += terminal.takeOutput();
    expect(output).not.toMatch(/\bat .*\.m?[jt]sx?:\d+|Error: |node:internal|ERROR/);
  };
  const actions: TopActions = {
    waitForText: waitForAll,
    waitForLeaderRow: async () => {
      const isShown = async () =>
        buildRowPattern((await waitForLeader(cluster)).name, 'well', 'leader ').test(terminal.screen());
      await eventually(isShown, { label: 'the leader on the screen', intervalMs: 250 });
    },
    waitForEvents: async (...wanted: readonly (string | RegExp)[]) => {
      await press('l', isEventLogShown, 'the event log');
      await waitForAll(...wanted);
      await press('\x1b', isFrameShown, 'the event log closed');
    },
    expectKeysWork: async () => {
      await press('?', isHelpShown, 'the help');
      await press('\x1b', isFrameShown, 'the help closed');
      await press(' ', (screen) => readPauseLabel(screen) !== undefined, 'the display paused');
      await press(' ', (screen) => readPauseLabel(screen) === undefined, 'live again');
      expectNoStackTrace();
    },
    expectCleanQuit: async () => {
      expect(terminal.alternateScreen).toBe(true);
      terminal.send('q');
      expect(await terminal.exited).toEqual({ code: 0, signal: 0 });
      await terminal.until(() => !terminal.alternateScreen, 'the main screen');
      expect(terminal.cursorHidden).toBe(false);
      expect(terminal.screen().trim()).toBe('');
      expectNoStackTrace();
    },
    stop: () => terminal.close(),
  };
  return Object.assign(terminal, actions);
}

function matches(screen: string, wanted: string | RegExp): boolean {
  return typeof wanted === 'string' ? screen.includes(wanted) : wanted.test(screen);
}

const symbols = { well: '●', attention: '▲', down: '■' } as const;

/** Matches a member's table row: its state symbol, its label and then the pattern `rest`. */
export function buildRowPattern(label: string, state: keyof typeof symbols, rest = ''): RegExp {
  return new RegExp(`^${symbols[state]} ${label} +${rest}`, 'm');
}

/** Matches the verdict in line 1. */
export const buildVerdictPattern = (word: (typeof badgeLabels)[number]): RegExp => new RegExp(`^ ${word} `);

/** Matches the verdict HEALTHY and a healthy row for each member. */
export const buildHealthyPatterns = ({ members }: LabCluster): RegExp[] => [
  buildVerdictPattern('HEALTHY'),
  ...members.map(({ name }) => buildRowPattern(name, 'well')),
];

/** Matches a line of the event log about this member. */
export const buildEventPattern = (label: string, state: keyof typeof symbols): RegExp =>
  new RegExp(`^ *[\\d:]+ +${symbols[state]} .*\\b${label}\\b`, 'm');
