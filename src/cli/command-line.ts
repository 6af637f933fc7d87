import { existsSync } from 'node:fs';
import { Command, CommanderError } from 'commander';
import { actionIds } from '../model/core/option-values.ts';
import { cleanLines } from '../text/clean.ts';
import { UsageError } from '../text/errors.ts';
import { limitReportWidth } from '../text/report-width.ts';
import { noteSecretsLazily, redactSecrets } from '../text/secrets.ts';
import { findClosestMatch, quoteShellArg } from '../util/strings.ts';
import { commands } from './commands/commands.ts';
import { getCommandHint, getFlagHint } from './options/etcdctl-hints.ts';
import { addHelp, configureHelp, type HelpSections } from './options/help.ts';
import { asSeconds } from './options/parsers.ts';
import { findSecretArguments, listFlags, splitFlag } from './options/secret-arguments.ts';
import { formatConnectionHelp } from './options/shared-flags.ts';
import { exitOnSignalIfPid1 } from './process/signals.ts';
import { print } from './process/standard-output.ts';
import { version } from './process/version.ts';

/** These commands install their own signal handlers, because they must clean up before they exit. */
const signalHandlingCommands: ReadonlySet<string> = new Set(['serve', 'record', 'diagnose', ...actionIds]);

export async function runCommandLine(argv: readonly string[]): Promise<void> {
  // This needs the flags of all commands, so it runs only when an error is printed.
  noteSecretsLazily(() => findSecretArguments(argv, createProgram(), process.env));
  const args = chooseCommand(argv, process.stdout.isTTY === true);
  if (!signalHandlingCommands.has(args[0] ?? '')) exitOnSignalIfPid1();
  const columns = (process.stdout.isTTY ? process.stdout.columns : Number(process.env.COLUMNS)) || 80;
  // These two write reports to files and logs, where the terminal width is irrelevant.
  if (args[0] !== 'top' && args[0] !== 'serve') limitReportWidth(columns);
  if (args[0] === 'help' && args[1] === 'connection')
    return void (await print(cleanLines(formatConnectionHelp(columns))));
  try {
    await createProgram(args[0], columns).parseAsync(args, { from: 'user' });
  } catch (error) {
    // Commander also throws after it prints help or the version.
    if (!(error instanceof CommanderError)) throw error;
  }
}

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

/** Includes all commands by default. Parsing throws a UsageError, or a CommanderError after help or the version. */
export function createProgram(commandName?: string, columns = 80): Command {
  const program = new Command('etcdoc')
    .description('top for etcd: monitor, diagnose and maintain etcd clusters')
    .version(version, '-V, --version', 'print the version')
    .commandsGroup('Help:')
    .helpCommand('help [command]', 'print help for a command, or for "connection"');
  addHelp(program, help);
  // Help and completion need all commands.
  const selected = commandName === undefined || commandName === 'completion' ? undefined : commands[commandName];
  for (const create of selected === undefined ? Object.values(commands) : [selected]) program.addCommand(create());
  for (const command of [program, ...program.commands]) {
    command
      .helpOption('-h, --help', 'print help')
      .exitOverride((error) => rethrowAsUsageError(error, command))
      .configureOutput({ outputError: () => {}, writeOut: (text) => void print(cleanLines(text)) });
    command.configureHelp(configureHelp(columns));
  }
  return program;
}

function rethrowAsUsageError(error: CommanderError, command: Command): never {
  if (error.exitCode === 0 || error.code === 'commander.help') throw error;
  const text = error.message.replace(/^error: /, '').replace(/\.$/, '');
  const [, unknownFlag] = /^unknown option '(.*)'/s.exec(text) ?? [];
  if (unknownFlag !== undefined) {
    const { name, closest } = splitFlag(unknownFlag, listFlags([command]));
    const hint = getFlagHint(name) ?? (closest === undefined ? 'see etcdoc --help' : `Did you mean ${closest}?`);
    throw new UsageError(`unknown option '${name}'`, hint);
  }
  const helpHint = `see etcdoc ${command.name()} --help`;
  if (error.code === 'commander.excessArguments') {
    const arg = command.args[command.registeredArguments.length] ?? '';
    const hint = redactSecrets(arg) === arg ? helpHint : 'use --user NAME:PASSWORD, and quote a password with spaces';
    throw new UsageError(command.name(), `unexpected argument "${arg}"`, hint);
  }
  throw new UsageError(text, error.code === 'commander.missingArgument' ? helpHint : 'see etcdoc --help');
}

const globalFlags = new Set(['-h', '--help', '-V', '--version']);

/** Flags of the Go etcdoc, which accepted one dash or two. */
const onceFlag = /^--?once(=(true|t|1))?$/i;
const oneDashFlags = /^-(config|interval)(=|$)/;

/** Moves the command to the front, because etcdctl allows flags before it. Picks a default if there is none. */
export const chooseCommand = (argv: readonly string[], isTerminal: boolean): string[] =>
  translateWriteOut(moveCommandFirst(argv, isTerminal));

/** Turns etcdctl's `-w json` into `-o json` and drops its text formats. `defrag` handles that flag itself. */
function translateWriteOut(args: string[]): string[] {
  const [name = ''] = args;
  const flagIndex = args.findIndex((arg) => /^(-w|--write-out(=|$))/.test(arg));
  if (flagIndex < 0 || name === 'defrag' || !commands[name]?.().options.some(({ long }) => long === '--output'))
    return args;
  const inline = args[flagIndex]?.replace(/^(-w|--write-out)=?/, '');
  const format = inline || args[flagIndex + 1];
  if (format !== 'json' && format !== 'table' && format !== 'simple') return args;
  return args.toSpliced(flagIndex, inline ? 1 : 2, ...(format === 'json' ? ['-o', 'json'] : []));
}

function moveCommandFirst(argv: readonly string[], isTerminal: boolean): string[] {
  const args = argv.map((arg) => (oneDashFlags.test(arg) ? `-${arg}` : arg));
  const [first] = args;
  const names = [...Object.keys(commands), 'help'];
  if (args.some((arg) => onceFlag.test(arg))) {
    const others = removeInterval(args.filter((arg) => !onceFlag.test(arg)));
    return ['check', '--once', ...others.slice(['check', 'top'].includes(others[0] ?? '') ? 1 : 0)];
  }
  if (first === undefined) return isTerminal ? ['top'] : ['help'];
  if (globalFlags.has(first) || names.includes(first)) return args;
  if ((first === '-v' || first === 'version') && args.length === 1) return ['--version'];
  if (!first.startsWith('-')) throw unknownCommandError(first, names);
  const commandIndex = args.findIndex((arg, index) => Object.hasOwn(commands, arg) && !isFlagValue(args, index, arg));
  const command = args[commandIndex];
  if (command !== undefined) return [command, ...args.toSpliced(commandIndex, 1)];
  const stray = args.find((arg, index) => !arg.startsWith('-') && /^[^-]|=/.test(args[index - 1] ?? ''));
  if (stray !== undefined) throw unknownCommandError(stray, names);
  return ['top', ...args];
}

function unknownCommandError(arg: string, names: readonly string[]): UsageError {
  const closest = findClosestMatch(arg, names);
  // A folder can have the name of an etcdctl command, or of a mistyped one.
  const isFile = existsSync(arg) && (/[/.]/.test(arg) || (closest ?? getCommandHint(arg)) === undefined);
  if (isFile) return new UsageError(`${arg} is not a command`, `to read it, use etcdoc inspect ${quoteShellArg(arg)}`);
  const hint = getCommandHint(arg) ?? (closest === undefined ? 'see etcdoc --help' : `did you mean ${closest}?`);
  return new UsageError(`unknown command ${arg}`, hint);
}

/** Whether the argument at `index` is the value of the preceding flag of `top` or `command`. */
function isFlagValue(args: readonly string[], index: number, command: string): boolean {
  const previous = args[index - 1];
  const flags = ['top', command].flatMap((name) => commands[name]?.().options ?? []);
  return flags.some(
    ({ long, short, required, optional }) => (required || optional) && [long, short].includes(previous),
  );
}

/** The Go etcdoc accepted and ignored `--interval` with `--once`. */
function removeInterval(args: readonly string[]): string[] {
  const flagIndex = args.findIndex((arg) => /^--interval(=|$)/.test(arg));
  const arg = args[flagIndex];
  if (arg === undefined) return [...args];
  const [, inline] = arg.split('=');
  const value = inline ?? args[flagIndex + 1];
  if (value === undefined) throw new UsageError('--interval', 'it needs a number of seconds');
  asSeconds(0)('--interval')(value);
  return args.toSpliced(flagIndex, inline === undefined ? 2 : 1);
}
