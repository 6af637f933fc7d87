import type { Command } from 'commander';
import { withTypedFlags } from '../options/typed-flags.ts';
import { checkCommand } from './check.ts';
import { completionCommand } from './completion.ts';
import { defragCommand } from './defrag.ts';
import { diagnoseCommand } from './diagnose.ts';
import { discoverCommand } from './discover.ts';
import { entriesCommand } from './entries.ts';
import { envCommand } from './env.ts';
import { inspectCommand } from './inspect.ts';
import { keysCommand } from './keys.ts';
import { recordCommand } from './record.ts';
import { reportCommand } from './report.ts';
import { serveCommand } from './serve.ts';
import {
  compactCommand,
  disarmCommand,
  drainReadyCommand,
  moveLeaderCommand,
  rescueCommand,
  snapshotCommand,
} from './single-actions.ts';
import { topCommand } from './top.ts';

type CommandFactories = Readonly<Record<string, () => Command>>;

/** The commands by task, in help order. Each one loads its implementation only when it runs. */
const groups: Readonly<Record<string, CommandFactories>> = {
  Monitor: { top: topCommand, check: checkCommand, serve: serveCommand },
  Investigate: { diagnose: diagnoseCommand, keys: keysCommand, entries: entriesCommand, inspect: inspectCommand },
  Maintain: {
    'drain-ready': drainReadyCommand,
    'move-leader': moveLeaderCommand,
    defrag: defragCommand,
    compact: compactCommand,
    disarm: disarmCommand,
    rescue: rescueCommand,
    snapshot: snapshotCommand,
  },
  Record: { record: recordCommand, report: reportCommand },
  'Set up': { discover: discoverCommand, env: envCommand, completion: completionCommand },
};

export const commands: CommandFactories = Object.fromEntries(
  Object.entries(groups).flatMap(([group, factories]) =>
    Object.entries(factories).map(([name, create]) => [name, () => withTypedFlags(create()).helpGroup(`${group}:`)]),
  ),
);
