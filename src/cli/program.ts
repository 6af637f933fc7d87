import { Command, type CommanderError } from 'commander';
import { cleanLines } from '../text/clean.ts';
import { UsageError } from '../text/errors.ts';
import { commands } from './commands/commands.ts';
import { flagInstead } from './options/etcdctl-usage.ts';
import { addHelp, configureHelp, type HelpSections } from './options/help.ts';
import { print } from './process/standard-output.ts';
import { version } from './process/version.ts';

const help: HelpSections = {
  examples: [
    ['Monitor the etcd of this node', 'sudo etcdoc'],
    [
      'Check any cluster once',
      'etcdoc check --endpoints https://10.0.0.11:2379 --cacert ca.crt \\',
      '  --cert client.crt --key client.key',
    ],
  ],
  notes: ['Run etcdoc help COMMAND for its options, and etcdoc help connection for the connection options.'],
};

/**
 * The command line: of one command where that is all that will be read, else of all. Errors of usage are thrown as UsageError; help and the
 * version leave it by a CommanderError.
 */
export function createProgram(only?: string, columns = 80): Command {
  const program = new Command('etcdoc')
    .description('top for etcd: monitor, diagnose and maintain etcd clusters')
    .version(version, '-V, --version', 'print the version')
    .commandsGroup('Help:')
    .helpCommand('help [command]', 'print help for a command, or for "connection"');
  addHelp(program, help);
  // The others know which commands there are: help, and completion.
  const one = only === undefined || only === 'completion' ? undefined : commands[only];
  for (const create of one === undefined ? Object.values(commands) : [one]) program.addCommand(create());
  for (const command of [program, ...program.commands]) {
    command
      .helpOption('-h, --help', 'print help')
      .exitOverride((error) => onExit(error, command))
      .configureOutput({ outputError: () => {}, writeOut: (text) => void print(cleanLines(text)) });
    command.configureHelp(configureHelp(columns));
  }
  return program;
}

function onExit(error: CommanderError, command: Command): never {
  if (error.exitCode === 0 || error.code === 'commander.help') throw error;
  const text = error.message.replace(/^error: /, '').replace(/\.$/, '');
  const [, flag = ''] = /^unknown option '(--?[\w-]+)/.exec(text) ?? [];
  const [first = text, meant] = text.split(/\n\((.*)\)$/);
  const help = error.code === 'commander.missingArgument' ? `see etcdoc ${command.name()} --help` : 'see etcdoc --help';
  throw new UsageError(first, flagInstead(flag) ?? meant ?? help);
}
