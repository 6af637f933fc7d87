import { Command } from 'commander';
import { addHelp, configureHelp } from './help.ts';
import { oneOf } from './parsers.ts';
import { addFlags, type FlagValues, flagName } from './read-settings.ts';
import { type ConnectionKey, connectionKeys } from './settings.ts';

const group = 'Connection options:';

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
  addAllFlags(command);
  const rare = connectionKeys.filter((key) => !commonKeys.includes(key)).map(flagName);
  return addHelp(command, { omittedFlags: rare, footer: 'Run etcdoc help connection for more connection options.' });
}

const commonKeys: readonly ConnectionKey[] = ['endpoints', 'cacert', 'cert', 'key', 'user'];

const addAllFlags = (command: Command): Command =>
  addFlags(command.optionsGroup(group), connectionKeys).option(
    '--config <file>',
    'config file (~/.config/etcdoc/config.yaml or /etc/etcdoc/config.yaml)',
  );

/** The text of `etcdoc help connection`. */
export function connectionHelp(columns: number): string {
  const command = new Command('etcdoc')
    .usage('COMMAND [options]')
    .description('options of every command that connects to etcd')
    .helpOption(false);
  addHelp(addAllFlags(command), {
    examples: [
      [
        'Connect with a password from the environment',
        'etcdoc check --endpoints https://10.0.0.11:2379 --cacert ca.crt --user root',
      ],
    ],
    notes: [
      'Without --endpoints, etcdoc finds the local etcd and its certificates (see etcdoc discover).',
      'Each option also has a variable, such as ETCDOC_DIAL_TIMEOUT, and a config file key. Options that etcdctl has also read its ETCDCTL_* variables. A flag overrides a variable, which overrides the config file.',
    ],
  });
  return command.configureHelp(configureHelp(columns)).helpInformation();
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
    .option('--dry-run [bool]', 'show the plan without changing anything')
    .option('--yes', 'skip the confirmation');
