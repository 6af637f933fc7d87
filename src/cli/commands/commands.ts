import type { Command } from 'commander';
import { normalizeFlags } from '../options/user-input.ts';
import { createDemoCommand } from './demo.ts';
import { createDiagnoseCommand, createEntriesCommand, createInspectCommand, createKeysCommand } from './investigate.ts';
import {
  createCompactCommand,
  createDefragCommand,
  createDisarmCommand,
  createDrainReadyCommand,
  createMoveLeaderCommand,
  createRescueCommand,
  createSnapshotCommand,
} from './maintain.ts';
import { createCheckCommand, createServeCommand, createTopCommand } from './monitor.ts';
import { createBundleCommand, createRecordCommand, createReportCommand } from './record.ts';
import { createCompletionCommand, createDiscoverCommand, createEnvCommand } from './setup.ts';

type CommandFactories = Readonly<Record<string, () => Command>>;

/** The commands by task, in help order. Each one loads its implementation only when it runs. */
const groups: Readonly<Record<string, CommandFactories>> = {
  Monitor: { top: createTopCommand, check: createCheckCommand, serve: createServeCommand, demo: createDemoCommand },
  Investigate: {
    diagnose: createDiagnoseCommand,
    keys: createKeysCommand,
    entries: createEntriesCommand,
    inspect: createInspectCommand,
  },
  Maintain: {
    'drain-ready': createDrainReadyCommand,
    'move-leader': createMoveLeaderCommand,
    defrag: createDefragCommand,
    compact: createCompactCommand,
    disarm: createDisarmCommand,
    rescue: createRescueCommand,
    snapshot: createSnapshotCommand,
  },
  Record: { record: createRecordCommand, report: createReportCommand, bundle: createBundleCommand },
  'Set up': { discover: createDiscoverCommand, env: createEnvCommand, completion: createCompletionCommand },
};

export const commands: CommandFactories = Object.fromEntries(
  Object.entries(groups).flatMap(([group, factories]) =>
    Object.entries(factories).map(([name, create]) => [name, () => normalizeFlags(create()).helpGroup(`${group}:`)]),
  ),
);
