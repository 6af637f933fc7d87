import { Command, type CommanderError } from 'commander';
import { cleanLines } from '../text/clean.ts';
import { UsageError } from '../text/errors.ts';
import { commands } from './commands/commands.ts';
import { flagInstead } from './options/etcdctl-usage.ts';
import { print } from './process/standard-output.ts';
import { version } from './process/version.ts';

const examples = `
Examples:
  etcdoc                                      the live monitor on the etcd of this host (see etcdoc discover)
  etcdoc top --endpoints https://10.0.0.11:2379 --cacert ca.crt --cert client.crt --key client.key
  etcdoc check -o json                        one evaluation: exit code 0 healthy, 1 unhealthy, 3 not measured
  etcdoc serve --scope cluster                the daemon: alert lines on stdout, /health and /metrics on port 8080
  etcdoc diagnose hashkv                      do all members hold the same data?
  etcdoc record night.ndjson --duration 8h    then: etcdoc top --replay night.ndjson --speed 60
  eval "$(etcdoc env)"                        then etcdctl reaches the same cluster without flags: etcdctl endpoint status

The connection flags have ETCDCTL_* and ETCDOC_* variables and config file keys; see etcdoc top --help.`;

/**
 * The command line: of one command where that is all that will be read, else of all. Errors of usage are thrown as UsageError; help and the
 * version leave it by a CommanderError.
 */
export function createProgram(only?: string): Command {
  const program = new Command('etcdoc')
    .description('A live view and a doctor for etcd clusters')
    .version(version, '-V, --version', 'print the version')
    .helpOption('-h, --help', 'print help')
    .helpCommand('help [command]', 'print help on a command')
    .addHelpText('after', examples);
  // The others know which commands there are: help, and completion.
  const one = only === undefined || only === 'completion' ? undefined : commands[only];
  for (const create of one === undefined ? Object.values(commands) : [one]) program.addCommand(create());
  for (const command of [program, ...program.commands]) {
    command
      .exitOverride((error) => onExit(error, command))
      .configureOutput({ outputError: () => {}, writeOut: (text) => void print(cleanLines(text)) });
    command.configureHelp({ helpWidth: 100, showGlobalOptions: false });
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
