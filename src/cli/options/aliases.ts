import type { Option } from 'commander';
import { findOperands, findOption } from './operands.ts';
import { parseSeconds } from './parsers.ts';

// Hidden aliases for what users of etcdctl, or of a sibling command, type out of habit.

/** etcdctl prints the member IDs for these. */
const memberAliases = ['members', 'member list', 'endpoint status'];
const checkAliases = ['status', 'health', 'endpoint health', 'alarm list', ...memberAliases];

/** Whether the user typed an alias of `check` that also lists the members. */
export const asksForMemberList = (argv: readonly string[]): boolean =>
  !argv.includes('check') && memberAliases.some((alias) => alias.split(' ').every((word) => argv.includes(word)));

/** Returns the arguments for `check` if the operands are exactly one of its aliases. `options` are those of `check`. */
export function expandCommandAlias(args: readonly string[], options: readonly Option[]): string[] | undefined {
  const indexes = findOperands(args, options).filter((index) => args[index - 1] !== '--write-out');
  if (!checkAliases.includes(indexes.map((index) => args[index]).join(' '))) return undefined;
  // `check` covers the whole cluster anyway.
  return ['check', ...args.filter((arg, index) => !indexes.includes(index) && !/^--cluster(=true)?$/.test(arg))];
}

/** Rewrites flags that the command knows by another name. Values, and everything after `--`, stay as they are. */
export function expandFlagAliases(args: readonly string[], options: readonly Option[]): string[] {
  const end = args.includes('--') ? args.indexOf('--') : args.length;
  return args.flatMap((arg, index) => {
    if (index >= end || findOption(options, args[index - 1] ?? '')?.required) return arg;
    const [flag = '', value] = arg.split(/=(.*)/s);
    const inline = value === undefined ? '' : `=${value}`;
    if (flag === '--wait' && hasFlag(options, '--timeout <time>')) {
      // A member can have a name such as 1, so a time must be an additional operand.
      const hasTime = parseSeconds(args[index + 1] ?? '') !== undefined && findOperands(args, options).length > 1;
      return inline || hasTime ? [flag, `--timeout${inline}`] : arg;
    }
    const equivalent = findOption(options, flag) ? undefined : findEquivalent(flag, args, options);
    return equivalent === undefined ? arg : equivalent + inline;
  });
}

function findEquivalent(flag: string, args: readonly string[], options: readonly Option[]): string | undefined {
  if (flag === '--json' && findOption(options, '--output')?.description.includes('json')) return '--output=json';
  if (flag === '-y' && hasFlag(options, '--yes')) return '--yes';
  if (flag === '--since' && hasFlag(options, '--from <time>')) return '--from';
  if (flag === '--from' && hasFlag(options, '--since <time>')) return '--since';
  const waitsForDrain = hasFlag(options, '--wait <time>') && args.some((arg) => arg.startsWith('--can-drain'));
  return flag === '--timeout' && waitsForDrain ? '--wait' : undefined;
}

const hasFlag = (options: readonly Option[], usage: string): boolean =>
  options.some(({ flags, hidden }) => flags === usage && !hidden);
