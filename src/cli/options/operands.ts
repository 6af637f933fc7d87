import type { Option } from 'commander';
import { parseBoolean } from './user-input.ts';

/** Returns the indexes of the arguments that are neither a flag nor the value of one of `options`. */
export function findOperands(args: readonly string[], options: readonly Option[]): number[] {
  const indexes: number[] = [];
  let hasFlags = true;
  for (let index = 0; index < args.length; index += 1) {
    const arg = args[index] ?? '';
    if (!hasFlags || !isFlag(arg)) indexes.push(index);
    else if (arg === '--') hasFlags = false;
    else if (takesValue(findOption(options, arg), args[index + 1])) index += 1;
  }
  return indexes;
}

/** A switch that also accepts `=false` must not consume the operand after it, as in `--dry-run backup.db`. */
export const closeSwitches = (args: readonly string[], options: readonly Option[]): string[] =>
  args.map((arg, index) => {
    const next = args[index + 1];
    const isBeforeOperand = next !== undefined && !isFlag(next) && parseBoolean(next.trim()) === undefined;
    const isSwitch = findOption(options, arg)?.flags.endsWith('[bool]');
    // An empty value is an unset variable in a script.
    return isBeforeOperand && next !== '' && isSwitch ? `${arg}=true` : arg;
  });

const isFlag = (arg: string): boolean => /^-./s.test(arg);

export const findOption = (options: readonly Option[], arg: string): Option | undefined =>
  options.find(({ long, short }) => arg === long || arg === short);

const takesValue = (option: Option | undefined, next = '--'): boolean =>
  option !== undefined && (option.required || (option.optional && !isFlag(next)));
