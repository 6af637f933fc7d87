import { existsSync } from 'node:fs';
import type { Command, CommanderError } from 'commander';
import { isDiagnosticId } from '../../model/core/diagnostic.ts';
import { UsageError } from '../../text/errors.ts';
import { redactSecrets } from '../../text/secrets.ts';
import { joinNames } from '../../util/format.ts';
import { findClosestMatch, quoteShellArg } from '../../util/strings.ts';
import {
  findCommandHint,
  getFlagHint,
  type Hint,
  hasPhraseHint,
  isStartWord,
  isSubcommandWord,
  suggestCommand,
} from '../options/etcdctl-hints.ts';
import { findFlagHelp } from '../options/help.ts';
import { formatHelpCommand, pointToHelp } from '../options/help-pointer.ts';
import { findOperands } from '../options/operands.ts';
import { listFlags, splitFlag } from '../options/secret-arguments.ts';
import { commands } from './commands.ts';

/** `words` start with the unknown one. `names` are the valid ones, and `noun` says what they are. */
export function unknownCommandError(words: readonly string[], names: readonly string[], noun = 'command'): UsageError {
  const [word = ''] = words;
  const hint = explainWords(words) ?? suggestName(word, names);
  // A folder can have the name of an etcdctl command, or of a mistyped one.
  if (existsSync(word) && (/[/.]/.test(word) || hint === undefined)) {
    const text = `to read it, use etcdoc inspect ${quoteShellArg(word)}`;
    return toError([`${word} is not a ${noun}`], { text, help: formatHelpCommand('inspect') });
  }
  const fallback = isAddress(word) ? suggestCommand(`top --endpoints ${word}`) : undefined;
  return toError([`unknown ${noun} ${word}`], hint ?? fallback, formatHelpCommand());
}

/**
 * Throws if the first operand is a subcommand, here or in a related tool, where the command expects something else.
 * This runs before the flags are parsed, because they probably belong to the other tool too.
 */
export function rejectSubcommandWords(command: Command, args: readonly string[]): void {
  const name = command.name();
  const [word = '', ...rest] = findOperands(args, command.options).map((index) => args[index] ?? '');
  const role = getOperandRole(command);
  if (role === 'output') {
    const isSave = name === 'snapshot' && word === 'save' && rest.length > 0;
    rejectOutputName(name, isSave ? rest : [word, ...rest]);
    return;
  }
  if (!(isCommandWord(word) || hasPhraseHint(name, word)) || canTakeOperand(command, word, rest)) return;
  const [file] = rest;
  if (role !== 'input') throw toError([`unknown command ${name} ${word}`], explainOperand(name, word, rest));
  const hint =
    file && existsSync(file) ? suggestCommand(`${name} ${toOperand(file)}`) : explainOperand(name, word, rest);
  throw toError([name, `there is no file ${word}`], hint);
}

/** `source` is the command or flag that would write a file named by the first word. */
export function rejectOutputName(source: string, [word = '', ...rest]: readonly string[]): void {
  // No tool has `snapshot backup`, and a backup job that uses this file name must keep working.
  if (!isCommandWord(word) || (source === 'snapshot' && word === 'backup')) return;
  const isCommand = Object.hasOwn(commands, source);
  const own = isCommand
    ? suggestCommand(`${source}${source === 'snapshot' ? ' save' : ''} ${toOperand(rest[0])}`)
    : { text: 'pass a file name' };
  const { text, help } = (isCommand && !isStartWord(word) && explainOperand(source, word, rest)) || own;
  const hint = { text: `${text}; ./${word} writes a file of that name`, help };
  throw toError([source, `${word} looks like a subcommand, not a file name`], hint);
}

export function translateCommanderError(error: CommanderError, command: Command): UsageError {
  const text = error.message.replace(/^error: /, '').replace(/\.$/, '');
  const [, unknownFlag] = /^unknown option '(.*)'/s.exec(text) ?? [];
  if (unknownFlag !== undefined) return unknownFlagError(unknownFlag, command);
  if (error.code === 'commander.excessArguments') {
    const arg = command.args[command.registeredArguments.length] ?? '';
    return toError([command.name(), `unexpected argument "${arg}"`], explainExcessArgument(arg, command));
  }
  const missing = error.code === 'commander.missingArgument' ? command.registeredArguments[0] : undefined;
  return toError([text], missing && { text: missing.description });
}

const pathFlags = ['-f', '--file', '--path', '--dir', '--name', '--data-dir', '--wal-dir', '--log-file', '--replay'];

function unknownFlagError(arg: string, command: Command): UsageError {
  const flags = command.options.flatMap(({ long, short }) => [long ?? [], short ?? []].flat());
  const { name, closest } = splitFlag(arg, listFlags([command]));
  const isOperand = getOperandRole(command) !== undefined && pathFlags.includes(name);
  const advice = isOperand ? 'pass the path as an argument, without a flag' : getFlagHint(name, flags);
  const suggestion = closest && { text: `did you mean ${closest}?`, help: findFlagHelp(command, closest) };
  const equivalent = flags.find((flag) => advice === `use ${flag}`);
  const hint = advice
    ? { text: advice, help: equivalent && findFlagHelp(command, equivalent) }
    : (explainForeignFlag(name, command) ?? (suggestion || undefined));
  return toError([`unknown option '${name}'`], hint);
}

function explainForeignFlag(flag: string, command: Command): Hint | undefined {
  const owners = Object.values(commands)
    .map((create) => create())
    .flatMap((owner) => {
      const option = owner.options.find(({ long, hidden }) => long === flag && !hidden);
      return option === undefined || owner.name() === command.name() ? [] : [{ owner, option }];
    });
  const [first] = owners;
  if (first === undefined) return undefined;
  if (owners.some(({ option }) => option.helpGroupHeading !== undefined) && flag !== '--config')
    return { text: `remove it, etcdoc ${command.name()} does not connect to etcd` };
  const names = owners.map(({ owner }) => owner.name());
  if (names.length > 4) return { text: `remove it, it does not apply to etcdoc ${command.name()}` };
  return { text: `it belongs to etcdoc ${joinNames(names)}`, help: findFlagHelp(first.owner, flag) };
}

function explainExcessArgument(arg: string, command: Command): Hint | undefined {
  const flags = listFlags([command]);
  if (redactSecrets(arg) !== arg) return { text: 'use --user NAME:PASSWORD, and quote a password with spaces' };
  if (isAddress(arg) && flags.includes('--endpoints')) return { text: `use --endpoints ${arg}` };
  if (/\.ndjson(\.gz)?$/.test(arg) && flags.includes('--replay')) return { text: `use --replay ${toOperand(arg)}` };
  const last = command.registeredArguments.at(-1);
  if (last !== undefined) return { text: `it takes one argument, which is ${last.description}` };
  if (existsSync(arg)) return suggestCommand(`inspect ${toOperand(arg)}`, ' to read it');
  return {
    text: flags.includes('--cluster') ? 'select members with --endpoints or --cluster' : 'it takes only options',
  };
}

/** Derives the role from the placeholder: a command writes a `file`, and reads a `path` or a `recording`. */
function getOperandRole({ registeredArguments: [argument] }: Command): 'output' | 'input' | undefined {
  if (argument?.name() === 'file') return 'output';
  return ['path', 'recording'].includes(argument?.name() ?? '') ? 'input' : undefined;
}

function canTakeOperand(command: Command, word: string, rest: readonly string[]): boolean {
  const { registeredArguments } = command;
  const [first] = registeredArguments;
  if (getOperandRole(command) === 'input') return existsSync(word);
  if (command.name() === 'diagnose') return isDiagnosticId(word) || (existsSync(word) && rest.some(isDiagnosticId));
  if (first === undefined || (rest.length >= registeredArguments.length && !registeredArguments.at(-1)?.variadic))
    return false;
  try {
    first.parseArg?.(word, undefined);
    return true;
  } catch {
    return false;
  }
}

/** A hint for `etcdoc NAME WORD`. */
function explainOperand(name: string, word: string, rest: readonly string[]): Hint | undefined {
  if (word === 'help') return suggestCommand(`help ${name}`);
  if (hasPhraseHint(name, word)) return findCommandHint([name, word], toOperand(rest[0]));
  // A diagnostic is the better guess after another command, as in `check backup`.
  if (isDiagnosticId(word) && word !== 'health') return suggestCommand(`diagnose ${word}`);
  return isStartWord(word) ? suggestCommand(name) : explainWords([word, ...rest]);
}

function explainWords([word = '', ...rest]: readonly string[]): Hint | undefined {
  // The name of another tool can precede the command, as in `talosctl etcd status`.
  if (/^etcd(ctl|utl|oc)?$/.test(word) && rest.length > 0) return explainWords(rest);
  const [second = '', third] = rest;
  const isPhrase = hasPhraseHint(word, second) || isCommandWord(second);
  const hint = findCommandHint([word, second], toOperand(isPhrase ? third : rest[0]));
  return hint ?? (Object.hasOwn(commands, word) ? suggestCommand(word) : undefined);
}

function suggestName(word: string, names: readonly string[]): Hint | undefined {
  const closest = findClosestMatch(word, names);
  // Two edits turn any short word into another one.
  if (closest === undefined || (word.length <= 4 && closest[0] !== word[0]?.toLowerCase())) return undefined;
  const help = Object.hasOwn(commands, closest) ? formatHelpCommand(closest) : undefined;
  return { text: `did you mean ${closest}?`, help };
}

const isCommandWord = (word: string): boolean => Object.hasOwn(commands, word) || isSubcommandWord(word);

/** Matches a URL without credentials, a host with a port, or an IPv4 address, also in a list. */
const isAddress = (text: string): boolean =>
  text
    .split(',')
    .every((item) => /^(https?:\/\/[\w.:[\]-]+\/?|[\w.:[\]-]+:\d{2,5}|\d+(\.\d+){3}|localhost)$/.test(item));

/** Quotes a file name for a suggested command. One that is missing or could be a secret becomes a placeholder. */
const toOperand = (file: string | undefined): string =>
  file === undefined || redactSecrets(file) !== file ? 'FILE' : quoteShellArg(file);

const toError = (parts: readonly string[], hint: Hint | undefined, defaultHelp?: string): UsageError =>
  pointToHelp(new UsageError(...parts, hint?.text), hint?.help ?? defaultHelp);
