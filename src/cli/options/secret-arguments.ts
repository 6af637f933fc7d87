import type { Command, Option } from 'commander';
import { findSecrets } from '../../text/secrets.ts';
import { findClosestMatch } from '../../util/strings.ts';
import type { Environment } from '../process/environment.ts';
import { getFlagHint, isSubcommandWord } from './etcdctl-hints.ts';
import { listVariableNames } from './read-settings.ts';
import { getFlagKind } from './user-input.ts';

/**
 * Returns the parts of a command line that could be a misplaced password or key: the value of an unknown flag, the
 * arguments after such a flag or after credentials, and anything that looks like a secret. A password in its proper
 * place is left out, because no error quotes it and it can be a common word.
 */
export function findSecretArguments(args: readonly string[], program: Command, env: Environment): string[] {
  const flags = listFlags(program.commands);
  const hasPassword =
    args.some((arg) => /^--password(=|$)/.test(arg)) || listVariableNames('password').some((name) => env[name]);
  let followsCredentials = false;
  let isPasswordMissing = false;
  return Array.from(pairFlags(args, program)).flatMap(({ option, text }) => {
    if (option !== undefined) {
      const kind = getFlagKind(option.flags);
      const isCredential = kind === 'user' || kind === 'password';
      isPasswordMissing ||= kind === 'user' && !hasPassword && !text.includes(':');
      // A flag whose value is missing consumes the next flag.
      followsCredentials = isCredential || text.startsWith('--');
      if (text.startsWith('--')) return splitFlag(text, flags).value;
      return isCredential ? [] : findSecrets(text);
    }
    if (dashes.test(text)) {
      const secrets = findFlagSecrets(text, flags, followsCredentials);
      followsCredentials ||= text !== '--';
      return secrets;
    }
    if (isListedWord(text, program)) return [];
    return (followsCredentials || isPasswordMissing) && !filePath.test(text) ? text : findSecrets(text);
  });
}

export const listFlags = (commands: readonly Command[]): string[] =>
  commands.flatMap(({ options }) => options.flatMap(({ long }) => long ?? []));

/** Splits an unknown flag into its name and a value that is attached in any way. `closest` is one of `flags`. */
export function splitFlag(arg: string, flags: readonly string[]) {
  const [dash = ''] = dashes.exec(arg) ?? [];
  const [word = ''] = /^(?:password(?!-)|[\w-]{0,40})/i.exec(arg.slice(dash.length)) ?? [];
  const match =
    word.length > 2
      ? findClosestMatch(
          word,
          flags.map((flag) => flag.slice(2)),
        )
      : undefined;
  const closest = match && `--${match}`;
  const isName = /^[a-z-]*$/i.test(word) && (match !== undefined || (dash.length === 2 && !/[A-Z]/.test(word)));
  // Otherwise, this is a short flag with its value, as in -pVALUE, or no flag at all.
  const name = dash + (isName ? word : word.slice(0, dash.length === 1 ? 1 : 0));
  return { name, value: arg.slice(name.length).replace(/^[\s=:]+/, ''), closest: isName ? closest : undefined };
}

const filePath = /^\.{0,2}\/|\.(?:db|gz|zip|tar|ndjson|json|ya?ml|log|txt)$/;

/** Word processors replace hyphens with dashes or a minus sign. */
const dashes = /^[-\u2010-\u2015\u2212]+(?!$)/;

function findFlagSecrets(arg: string, flags: readonly string[], followsCredentials: boolean): string[] {
  const { name, value, closest } = splitFlag(arg, flags);
  const isFlag = !followsCredentials || closest !== undefined || getFlagHint(name, [...flags, '-o']) !== undefined;
  // A password can start with a dash. If its next letter is a short flag, errors quote only the rest.
  return isFlag ? [value, ...findSecrets(arg)] : [arg, name, value, arg.slice(2)];
}

/** Yields each known flag with its value, and all other arguments alone. */
function* pairFlags(args: readonly string[], program: Command): Generator<{ option?: Option; text: string }> {
  // Commands can define the same flag differently, so the named command comes first.
  const named = program.commands.filter((command) => args.includes(command.name()));
  const options = [...named, ...program.commands].flatMap((command) => command.options);
  const rest = args.values();
  for (const arg of rest) {
    const [name = ''] = arg.split('=', 1);
    const option = options.find(({ long, short }) => long === name || short === arg);
    if (option === undefined) yield { text: arg };
    else
      yield { option, text: option.required && name === arg ? (rest.next().value ?? '') : arg.slice(name.length + 1) };
  }
}

/** Whether an argument is a command here or in a related tool, or a word that the help lists. */
const isListedWord = (arg: string, program: Command): boolean =>
  isSubcommandWord(arg) ||
  program.commands.some(
    (command) =>
      command.name() === arg ||
      command.registeredArguments.some(({ description }) => description.split(/[ ,]+/).includes(arg)),
  );
