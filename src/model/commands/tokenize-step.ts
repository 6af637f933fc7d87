import type { Step } from '../core/step.ts';

/**
 * Splits a step into tokens that must not wrap, such as quoted arguments. If a line breaks after a token, append its
 * `ending` so that the command can still be pasted.
 */
export function tokenizeStep(step: Step): { readonly text: string; readonly ending: string }[] {
  const tokenizeProse = (text: string) => (text.match(/[^ \n]+/g) ?? []).map((word) => ({ text: word, ending: '' }));
  if (typeof step === 'string') return tokenizeProse(step);
  const { where, command, remark } = step;
  const args = command.match(shellArgPattern) ?? [];
  const commandTokens = args.map((text, index) => ({ text, ending: index < args.length - 1 ? ' \\' : '' }));
  return [
    ...(where === undefined ? [] : tokenizeProse(`${where}:`)),
    ...commandTokens,
    ...(remark === undefined ? [] : tokenizeProse(`(${remark})`)),
  ];
}

/** Matches shell arguments, whose quoted parts can contain spaces. */
const shellArgPattern = /(?:'[^']*'|"(?:[^"\\]|\\.)*"|\\.|[^ ])+/g;
