import { nearest } from '../model/basics/did-you-mean.ts';
import { UsageError } from '../text/errors.ts';
import { commands } from './commands/commands.ts';
import { commandInstead } from './options/etcdctl-usage.ts';
import { seconds } from './options/parsers.ts';

const ownFlags = new Set(['-h', '--help', '-V', '--version']);

/** Flags of the Go etcdoc, which took one dash or two for each. */
const onceFlag = /^--?once(=(true|t|1))?$/i;
const oneDashFlags = /^-(config|interval)(=|$)/;

/**
 * The words with a command in front, which may stand behind flags, as etcdctl takes it. `--once` is check, as in the Go etcdoc; no command is
 * top on a terminal and help elsewhere; flags alone are top's.
 */
export const chooseCommand = (given: readonly string[], onTerminal: boolean): string[] =>
  translateWriteOut(moveCommandFirst(given, onTerminal));

/** Turns etcdctl's `-w json` into `-o json`, and drops its text formats. `defrag` accepts and ignores that flag itself. */
function translateWriteOut(words: string[]): string[] {
  const [name = ''] = words;
  const at = words.findIndex((word) => /^(-w|--write-out(=|$))/.test(word));
  if (at < 0 || name === 'defrag' || !commands[name]?.().options.some(({ long }) => long === '--output')) return words;
  const inline = words[at]?.replace(/^(-w|--write-out)=?/, '');
  const format = inline || words[at + 1];
  if (format !== 'json' && format !== 'table' && format !== 'simple') return words;
  return words.toSpliced(at, inline ? 1 : 2, ...(format === 'json' ? ['-o', 'json'] : []));
}

function moveCommandFirst(given: readonly string[], onTerminal: boolean): string[] {
  const words = given.map((word) => (oneDashFlags.test(word) ? `-${word}` : word));
  const [first] = words;
  const names = [...Object.keys(commands), 'help'];
  if (words.some((word) => onceFlag.test(word))) {
    const others = withoutInterval(words.filter((word) => !onceFlag.test(word)));
    return ['check', '--once', ...others.slice(['check', 'top'].includes(others[0] ?? '') ? 1 : 0)];
  }
  if (first === undefined) return onTerminal ? ['top'] : ['help'];
  if (ownFlags.has(first) || names.includes(first)) return words;
  if ((first === '-v' || first === 'version') && words.length === 1) return ['--version'];
  if (!first.startsWith('-')) throw unknownCommand(first, names);
  const at = words.findIndex((word, index) => Object.hasOwn(commands, word) && !isValue(words, index, word));
  const command = words[at];
  if (command !== undefined) return [command, ...words.toSpliced(at, 1)];
  const stray = words.find((word, index) => !word.startsWith('-') && /^[^-]|=/.test(words[index - 1] ?? ''));
  if (stray !== undefined) throw unknownCommand(stray, names);
  return ['top', ...words];
}

function unknownCommand(word: string, names: readonly string[]): UsageError {
  const meant = nearest(word, names);
  const instead = commandInstead(word) ?? (meant === undefined ? 'see etcdoc --help' : `did you mean ${meant}?`);
  return new UsageError(`unknown command ${word}`, instead);
}

/** Whether the word at `index` belongs to the flag before it, by the flags of `top` or of this command. */
function isValue(words: readonly string[], index: number, command: string): boolean {
  const before = words[index - 1];
  const flags = ['top', command].flatMap((name) => commands[name]?.().options ?? []);
  return flags.some(({ long, short, required, optional }) => (required || optional) && [long, short].includes(before));
}

/** The Go etcdoc accepted `--interval` beside `--once` and did not use it. */
function withoutInterval(words: readonly string[]): string[] {
  const at = words.findIndex((word) => /^--interval(=|$)/.test(word));
  const word = words[at];
  if (word === undefined) return [...words];
  const [, inside] = word.split('=');
  const value = inside ?? words[at + 1];
  if (value === undefined) throw new UsageError('--interval', 'it needs a number of seconds');
  seconds(0)('--interval')(value);
  return words.toSpliced(at, inside === undefined ? 2 : 1);
}
