import { Command, CommanderError } from 'commander';
import { actionIds } from '../model/core/option-values.ts';
import { cleanLines } from '../text/clean.ts';
import { UsageError } from '../text/errors.ts';
import { limitReportWidth } from '../text/report-width.ts';
import { noteSecretsLazily } from '../text/secrets.ts';
import { commands } from './commands/commands.ts';
import { findHelpRequest, formatHelpTopic, hasHelpFlag } from './commands/help-topics.ts';
import {
  rejectOutputName,
  rejectSubcommandWords,
  translateCommanderError,
  unknownCommandError,
} from './commands/usage-errors.ts';
import { asksForMemberList, expandCommandAlias, expandFlagAliases } from './options/aliases.ts';
import { isSubcommandWord } from './options/etcdctl-hints.ts';
import { addHelp, configureHelp, type HelpSections } from './options/help.ts';
import { appendHelpPointer, formatHelpCommand, pointToHelp } from './options/help-pointer.ts';
import { closeSwitches, findOperands } from './options/operands.ts';
import { asSeconds } from './options/parsers.ts';
import { findSecretArguments } from './options/secret-arguments.ts';
import { exitOnSignalIfPid1 } from './process/signals.ts';
import { print } from './process/standard-output.ts';
import { version } from './process/version.ts';

/** These commands install their own signal handlers, because they must clean up before they exit. */
const signalHandlingCommands: ReadonlySet<string> = new Set(['serve', 'record', 'diagnose', ...actionIds]);

export async function runCommandLine(argv: readonly string[]): Promise<void> {
  // This needs the flags of all commands, so it runs only when an error is printed.
  noteSecretsLazily(() => findSecretArguments(argv, createProgram(), process.env));
  let topic: string[] = [];
  try {
    const args = chooseCommand(argv, process.stdout.isTTY === true);
    topic = args.slice(0, 1).filter((name) => Object.hasOwn(commands, name));
    await runCommand(args, args[0] === 'check' && asksForMemberList(argv));
  } catch (error) {
    // Commander also throws after it prints help or the version.
    if (!(error instanceof CommanderError)) throw appendHelpPointer(error, formatHelpCommand(...topic));
  }
}

async function runCommand([name = '', ...given]: readonly string[], listsMembers: boolean): Promise<void> {
  if (!signalHandlingCommands.has(name)) exitOnSignalIfPid1();
  const columns = (process.stdout.isTTY ? process.stdout.columns : Number(process.env.COLUMNS)) || 80;
  // These two write reports to files and logs, where the terminal width is irrelevant.
  if (name !== 'top' && name !== 'serve') limitReportWidth(columns);
  const request = findHelpRequest([name, ...given]);
  if (request !== undefined) {
    const text = await formatHelpTopic(request, (topic) => createProgram(topic, columns), columns);
    return void (await print(cleanLines(text)));
  }
  const program = createProgram(name, columns);
  const command = program.commands.find((candidate) => candidate.name() === name);
  if (listsMembers) command?.setOptionValue('listsMembers', true);
  const options = command?.options ?? [];
  const args = closeSwitches(expandFlagAliases(given, options), options);
  if (command !== undefined && !hasHelpFlag(args)) rejectSubcommandWords(command, args);
  let isParsed = false;
  program.hook('preAction', (_, action) => {
    isParsed = true;
    const { record } = action.opts();
    if (typeof record === 'string') rejectOutputName('--record', [record]);
  });
  await program.parseAsync([name, ...args], { from: 'user' }).catch((error: unknown) => {
    throw !isParsed && error instanceof UsageError ? pointToHelp(error) : error;
  });
}

const help: HelpSections = {
  examples: [
    ['Watch a built-in recording, without a cluster', 'etcdoc demo'],
    ['Monitor the etcd of this node', 'sudo etcdoc'],
    [
      'Check any cluster once',
      'etcdoc check --endpoints https://10.0.0.11:2379 --cacert ca.crt \\',
      '  --cert client.crt --key client.key',
    ],
  ],
  notes: [
    'Run etcdoc help COMMAND for its options, etcdoc help CHECK-ID for the runbook of a finding or an alert and how to silence it, etcdoc help connection for the connection options, etcdoc help config for the config file, and etcdoc help serve for Prometheus.',
  ],
};

/** Includes all commands by default. Parsing throws a UsageError, or a CommanderError after help or the version. */
export function createProgram(commandName?: string, columns = 80): Command {
  const program = new Command('etcdoc')
    .description('top for etcd: monitor, diagnose and maintain etcd clusters')
    .version(version, '-V, --version', 'print the version')
    .commandsGroup('Help:')
    .helpCommand('help [command]', 'print help for a command, a check, "connection" or "config"');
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
  throw translateCommanderError(error, command);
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
  const checkOptions = commands.check?.().options ?? [];
  const checkArgs = closeSwitches(expandFlagAliases(args, checkOptions), checkOptions);
  return expandCommandAlias(checkArgs, checkOptions) ?? findCommandAfterFlags(args, names);
}

function findCommandAfterFlags(args: readonly string[], names: readonly string[]): string[] {
  const listWords = (start: number) =>
    findOperands(args.slice(start), commands.top?.().options ?? []).map((index) => args[start + index] ?? '');
  if (!args[0]?.startsWith('-')) throw unknownCommandError(listWords(0), names);
  const commandIndex = args.findIndex((arg, index) => names.includes(arg) && !isFlagValue(args, index, arg));
  const strayIndex = args.findIndex((arg, index) => !arg.startsWith('-') && /^[^-]|=/.test(args[index - 1] ?? ''));
  const command = args[commandIndex];
  // In `--endpoints URL alarm disarm`, the command is `alarm`.
  const isSecondWord = strayIndex >= 0 && strayIndex < commandIndex && isSubcommandWord(args[strayIndex] ?? '');
  if (command === 'help' && !isSecondWord) return args.slice(commandIndex);
  if (command !== undefined && !isSecondWord) return [command, ...args.toSpliced(commandIndex, 1)];
  if (strayIndex >= 0) throw unknownCommandError(listWords(strayIndex), names);
  return ['top', ...args];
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
