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

/** ★ The commands by name, in the order of the help text. What a command needs to run it loads when it runs. */
const rows: Readonly<Record<string, () => Command>> = {
  top: topCommand,
  check: checkCommand,
  serve: serveCommand,
  diagnose: diagnoseCommand,
  defrag: defragCommand,
  rescue: rescueCommand,
  compact: compactCommand,
  disarm: disarmCommand,
  'move-leader': moveLeaderCommand,
  'drain-ready': drainReadyCommand,
  snapshot: snapshotCommand,
  record: recordCommand,
  report: reportCommand,
  inspect: inspectCommand,
  keys: keysCommand,
  entries: entriesCommand,
  discover: discoverCommand,
  env: envCommand,
  completion: completionCommand,
};

/** The commands by name, each with the rules for typed text on its flags. */
export const commands: typeof rows = Object.fromEntries(
  Object.entries(rows).map(([name, create]) => [name, () => withTypedFlags(create())]),
);
