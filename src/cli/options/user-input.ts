import type { EventEmitter } from 'node:events';
import { dirname, isAbsolute, join, resolve } from 'node:path';
import type { Command, Option } from 'commander';
import { pathExists } from '../../system/regular-file.ts';
import { UsageError } from '../../text/errors.ts';
import { findSecrets, isKeyMaterial, noteSecrets } from '../../text/secrets.ts';
import { type Environment, getHomeDirectory } from '../process/environment.ts';

// Flags, variables and the config file share these rules for user input.

/** A password is used verbatim, and a user name can include one after a colon. */
export type TextKind = 'text' | 'path' | 'user' | 'password';

const kindByPlaceholder: Readonly<Record<string, TextKind>> = {
  '<file>': 'path',
  '<dir>': 'path',
  '<path>': 'path',
  '<name[:password]>': 'user',
  '<password>': 'password',
};

/** Derives the kind from the placeholder, as in `--cacert <file>`. */
export const getFlagKind = (flag = ''): TextKind => kindByPlaceholder[flag.split(' ').at(-1) ?? ''] ?? 'text';

export const isListFlag = (flag = ''): boolean => /<(urls|kinds|reason)>$/.test(flag);

/**
 * Returns undefined for empty input, which counts as unset. Errors omit the input, which can be secret. `configFile` is
 * the file that the input comes from.
 */
export function normalizeInput(
  input: string | undefined,
  kind: TextKind,
  from: string,
  env: Environment,
  configFile?: string,
): string | undefined {
  if (input === undefined || input === '' || input === '\r') return undefined;
  if (kind === 'password') return input;
  if (kind === 'user' && input.includes(':')) return input.trimStart();
  const text = input.trim();
  if (['', '""', "''"].includes(text)) return undefined;
  if (kind !== 'user' && isQuoted(text)) throw new UsageError(from, 'the value contains quotes', removeQuotesHint);
  const secrets = findSecrets(text);
  if (kind !== 'path') {
    if (isKeyMaterial(text)) throw new UsageError(from, 'the value looks like a key or token', 'check the value');
    noteSecrets(secrets);
    return text;
  }
  const expanded = /^~(\/|$)/.test(text) ? join(getHomeDirectory(env), text.slice(1)) : text;
  const path = configFile === undefined || isAbsolute(expanded) ? expanded : resolve(dirname(configFile), expanded);
  if (secrets.length === 0 || pathExists(path)) return path;
  // Reports and alerts also name paths, so a secret must not get that far.
  if (!newFileFlags.includes(from) && (isKeyMaterial(text) || !/^[.~]*\/|\.[a-z]{2,6}$/.test(text)))
    throw new UsageError(from, 'no such file, and the value looks like a key, token or password', 'pass a path');
  noteSecrets(secrets);
  return path;
}

const newFileFlags = ['--record', '--report'];

export const readVariable = (env: Environment, name: string, kind: TextKind = 'text'): string | undefined =>
  normalizeInput(env[name], kind, name, env);

export const removeQuotesHint = 'remove the quotes (a shell strips them, but docker run --env-file does not)';

const isQuoted = (text: string): boolean => /^["'\u201c\u201e\u2018].*["'\u201d\u201c\u2019]$/s.test(text);

/** Describes a likely typing mistake in a user name or password. It is shown if authentication fails. */
export function findCredentialPitfall(text: string): string | undefined {
  if (isQuoted(text.trim()) || isQuoted(text.slice(text.indexOf(':') + 1)))
    return `contains quotes: ${removeQuotesHint}`;
  return text === text.trim() ? undefined : 'has leading or trailing whitespace: remove it';
}

/** Drops empty items, which template loops tend to leave. */
export const splitCommaList = (text: string): string[] =>
  text
    .split(/[,\n]|\s(?=https?:\/\/)/)
    .map((part) => part.trim())
    .filter((part) => part !== '');

export function parseBoolean(text: string): boolean | undefined {
  const word = text.toLowerCase();
  if (['true', '1', 't', 'yes', 'on'].includes(word)) return true;
  return ['false', '0', 'f', 'no', 'off'].includes(word) ? false : undefined;
}

/** Rejects commas, which separate decimals in some locales and thousands in others. */
export function parseFiniteNumber(text: string): number | undefined {
  const value = Number(text);
  return text.trim() !== '' && Number.isFinite(value) ? value : undefined;
}

export const getNumberHint = (text: string, fallback = 'use a number without a unit'): string =>
  /\d[,_'\u2019\s]\d|\.\d+\.\d/.test(text)
    ? 'use a decimal point and no thousands separator, such as 0.02 or 1000.5'
    : fallback;

const synonyms: ReadonlyMap<string, string> = new Map([
  ['warn', 'warning'],
  ['warning', 'warn'],
  ['err', 'error'],
  ['information', 'info'],
]);

/** Ignores case and accepts synonyms. */
export function matchChoice<Choice extends string>(text: string, choices: readonly Choice[]): Choice | undefined {
  const input = text.toLowerCase();
  return (
    choices.find((choice) => choice === text) ??
    choices.find((choice) => [input, synonyms.get(input)].includes(choice.toLowerCase()))
  );
}

/** Every character of an etcd key is significant, so these values are not normalized. */
const verbatimFlags = /<(key|prefix)>$/;

/** These flags keep an empty value. Treating them as unset would point the command at a different target. */
const targetFlags = [
  '--endpoints',
  '--kubeconfig',
  '--context',
  '--can-drain',
  '--upgrade-to',
  '--defrag-rule',
  '--replay',
  '--file',
  '--log-file',
];

/** Normalizes flag values before their parsers see them, and joins repeated list flags. */
export function normalizeFlags(command: Command): Command {
  // A commander parser cannot mark a flag as unset, so wrap the flag's listeners instead.
  const events = command as unknown as EventEmitter;
  for (const option of command.options) {
    if (!option.required || verbatimFlags.test(option.flags)) continue;
    const event = `option:${option.name()}`;
    const listeners = events.listeners(event);
    events.removeAllListeners(event).on(event, (input: string) => {
      const text = normalizeFlagValue(command, option, input);
      if (text !== undefined) for (const listener of listeners) listener(text);
    });
  }
  return command;
}

function normalizeFlagValue(command: Command, option: Option, input: string): string | undefined {
  const { flags, long = flags } = option;
  const text =
    normalizeInput(input, getFlagKind(flags), long, process.env) ?? (targetFlags.includes(long) ? '' : undefined);
  const previous: unknown = command.getOptionValue(option.attributeName());
  return text !== undefined && isListFlag(flags) && typeof previous === 'string' ? `${previous},${text}` : text;
}
