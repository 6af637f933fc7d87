import { Command, Option } from 'commander';
import { addHelp, configureHelp, setBriefDescription } from './help.ts';
import { asEnum } from './parsers.ts';
import { addFlags, type FlagValues, getFlagName } from './read-settings.ts';
import { allSettings, type ConnectionKey, connectionKeys } from './settings.ts';

/** Commander stores `--no-expand` as `expand: false`, and `--no-nodes` and `--no-kubeconfig` likewise. */
export type ConnectionFlags = FlagValues<ConnectionKey> & {
  readonly expand?: boolean | undefined;
  readonly nodes?: boolean | undefined;
  readonly config?: string | undefined;
  /** A recording to read instead of a cluster. */
  readonly replay?: string | undefined;
  /** The time in the recording, in ms since the epoch. */
  readonly at?: number | undefined;
};

export function addConnectionFlags(command: Command): Command {
  // Later options, such as --help, are not part of that group.
  addAllFlags(command).optionsGroup('');
  const rare = connectionKeys.filter((key) => !commonKeys.includes(key)).map(getFlagName);
  return addHelp(command, { omittedFlags: rare, footer: 'Run etcdoc help connection for more connection options.' });
}

const commonKeys: readonly ConnectionKey[] = ['endpoints', 'cacert', 'cert', 'key', 'user', 'kubeconfig'];

const addAllFlags = (command: Command): Command =>
  addFlags(command.optionsGroup('Connection options:'), connectionKeys).option(
    '--config <file>',
    'config file (default: ~/.config/etcdoc/config.yaml or /etc/etcdoc/config.yaml)',
  );

export function formatConnectionHelp(columns: number): string {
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

export type ActionFlags = ConnectionFlags & {
  readonly output: 'text' | 'json';
  readonly dryRun?: boolean | string | undefined;
  readonly yes?: boolean | undefined;
};

export const addActionFlags = (command: Command): Command =>
  command
    .addOption(createOutputOption())
    .option('--dry-run [bool]', 'show the plan without changing anything')
    .option('--yes', 'skip the confirmation');

type EnumHelp = {
  /** Follows the choices. */
  readonly suffix?: string;
  /** These choices work, but only `--all` lists them. */
  readonly hidden?: readonly string[];
};

/** The help text lists the choices after `label`. */
export function createEnumOption(
  flags: string,
  label: string,
  choices: readonly string[],
  help: EnumHelp = {},
): Option {
  const { suffix = '', hidden } = help;
  const describe = (listed: readonly string[]) => `${label}: ${listed.join(', ')}${suffix}`;
  const option = new Option(flags, describe(choices));
  if (hidden) setBriefDescription(option, describe(choices.filter((choice) => !hidden.includes(choice))));
  return option.argParser(asEnum(choices)(`--${option.name()}`));
}

export const createOutputOption = (description = 'text or json'): Option =>
  new Option('-o, --output <format>', description).argParser(asEnum(['text', 'json'])('--output')).default('text');

export const createFailOnOption = (): Option =>
  new Option('--fail-on <severity>', 'lowest severity that exits with 1: warning or critical')
    .argParser(asEnum(['warning', 'critical'])('--fail-on'))
    .default('critical');

export const createIgnoreOption = (prefix = ''): Option =>
  new Option(allSettings.ignore.flag, prefix + allSettings.ignore.help);
