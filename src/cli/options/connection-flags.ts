import type { Command } from 'commander';
import { oneOf } from './parsers.ts';
import { addFlags, type FlagValues } from './read-settings.ts';
import { type ConnectionKey, connectionKeys } from './settings.ts';

const group = 'Connection (each has its ETCDCTL_* and ETCDOC_* variable):';

/** The connection flags as commander gives them; `expand` and `nodes` are its names for --no-expand and --no-nodes. */
export type ConnectionFlags = FlagValues<ConnectionKey> & {
  readonly expand?: boolean | undefined;
  readonly nodes?: boolean | undefined;
  readonly config?: string | undefined;
  /** The recording to read instead of a cluster, where the command has this flag. */
  readonly replay?: string | undefined;
  /** The moment in it, wall ms. */
  readonly at?: number | undefined;
};

/** Gives a command the flags that etcdctl has for reaching a cluster. */
export function addConnectionFlags(command: Command): Command {
  command.optionsGroup(group);
  return addFlags(command, connectionKeys).option(
    '--config <file>',
    'config file (~/.config/etcdoc/config.yaml, /etc/etcdoc/config.yaml)',
  );
}

/** The flags of every command that changes a cluster. */
export type ActionFlags = ConnectionFlags & {
  readonly output: 'text' | 'json';
  readonly dryRun?: boolean | string | undefined;
  readonly yes?: boolean | undefined;
};

export const addActionFlags = (command: Command): Command =>
  command
    .option('-o, --output <format>', 'text or json', oneOf(['text', 'json'])('--output'), 'text')
    .option('--dry-run [yes]', 'show the plan and change nothing')
    .option('--yes', 'agree to the plan');
