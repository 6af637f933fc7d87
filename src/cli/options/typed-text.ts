import { existsSync } from 'node:fs';
import { dirname, isAbsolute, join, resolve } from 'node:path';
import { UsageError } from '../../text/errors.ts';
import { type Environment, homeDirectory } from '../process/environment.ts';

// How typed text becomes a value: the same for flags, variables and the config file.

/** A password is taken letter by letter, and a user may have one behind a colon. */
export type TextKind = 'text' | 'path' | 'user' | 'password';

const kinds: Readonly<Record<string, TextKind>> = {
  '<file>': 'path',
  '<dir>': 'path',
  '<path>': 'path',
  '<name[:password]>': 'user',
  '<password>': 'password',
};

/** What a flag takes, by the name of its value: `--cacert <file>`. */
export const kindOfFlag = (flag = ''): TextKind => kinds[flag.split(' ').at(-1) ?? ''] ?? 'text';

/** Whether a flag takes a comma list. */
export const isListFlag = (flag = ''): boolean => /<(urls|kinds)>$/.test(flag);

/** What was meant by a text; undefined when it is empty, which counts as not given. No error repeats it: it may hold a secret. */
export function meantBy(typed: string | undefined, kind: TextKind, from: string, env: Environment): string | undefined {
  if (typed === undefined || typed === '' || typed === '\r') return undefined;
  if (kind === 'password') return typed;
  if (kind === 'user' && typed.includes(':')) return typed.trimStart();
  const text = typed.trim();
  if (['', '""', "''"].includes(text)) return undefined;
  if (kind !== 'user' && isQuoted(text)) throw new UsageError(from, 'the value contains quotes', removeQuotes);
  return kind === 'path' && /^~(\/|$)/.test(text) ? join(homeDirectory(env), text.slice(1)) : text;
}

/** The same of a variable. */
export const variableIn = (env: Environment, name: string, kind: TextKind = 'text'): string | undefined =>
  meantBy(env[name], kind, name, env);

export const removeQuotes = 'remove the quotes (a shell strips them, but docker run --env-file does not)';

const isQuoted = (text: string): boolean => /^["'\u201c\u201e\u2018].*["'\u201d\u201c\u2019]$/s.test(text);

/** What may be wrong with a user or a password, to be said when etcd refuses them. */
export function doubtOf(text: string): string | undefined {
  if (isQuoted(text.trim()) || isQuoted(text.slice(text.indexOf(':') + 1))) return `contains quotes: ${removeQuotes}`;
  return text === text.trim() ? undefined : 'has leading or trailing whitespace: remove it';
}

/** A file that the config file names: beside that file, unless the name fits where one stands, as it had to until 0.7. */
export const besideConfig = (path: string, configFile: string): string =>
  isAbsolute(path) || existsSync(path) ? path : resolve(dirname(configFile), path);

/** The parts of a comma list, without the empty ones that the loop of a template leaves. */
export const listOf = (text: string): string[] =>
  text
    .split(/[,\n]|\s(?=https?:\/\/)/)
    .map((part) => part.trim())
    .filter((part) => part !== '');

/** On or off; undefined when the text is neither. */
export function switchOf(text: string): boolean | undefined {
  const word = text.toLowerCase();
  if (['true', '1', 't', 'yes', 'on'].includes(word)) return true;
  return ['false', '0', 'f', 'no', 'off'].includes(word) ? false : undefined;
}

/** The number that a text is; undefined when it is none. A comma is never guessed at: it parts decimals here and thousands there. */
export function numberOf(text: string): number | undefined {
  const value = Number(text);
  return text.trim() !== '' && Number.isFinite(value) ? value : undefined;
}

/** What to write for a text that is no number; `usual` where nothing special is wrong with it. */
export const numberCure = (text: string, usual = 'use a number without a unit'): string =>
  /\d[,_'\u2019\s]\d|\.\d+\.\d/.test(text)
    ? 'use a decimal point and no thousands separator, such as 0.02 or 1000.5'
    : usual;

/** ★ Words of other programs for a word of ours. */
const sameWords: ReadonlyMap<string, string> = new Map([
  ['warn', 'warning'],
  ['warning', 'warn'],
  ['err', 'error'],
  ['information', 'info'],
]);

/** The one of these words that a text is, in capitals too. */
export function wordOf<Word extends string>(text: string, words: readonly Word[]): Word | undefined {
  const typed = text.toLowerCase();
  return (
    words.find((word) => word === text) ??
    words.find((word) => [typed, sameWords.get(typed)].includes(word.toLowerCase()))
  );
}
