import { operators, type Term } from './operators.ts';

/** What is wrong with a rule and what to write instead; `at` is the index in its text where that shows. */
export class RuleError extends Error {
  readonly at: number;

  constructor(at: number, problem: string, advice: string) {
    super(`${problem}: ${advice}`);
    this.name = 'RuleError';
    this.at = at;
  }
}

/** A word of a rule; the last one is its end, whose text is empty. */
export type Token = {
  readonly kind: 'number' | 'name' | 'sign' | 'end';
  readonly text: string;
  /** Its index in the text. */
  readonly at: number;
};

/** White space and comments as Go has them. A comment that is not closed is none. */
const blank = /(?:[ \t\r\n]|\/\/[^\n]*|\/\*[\s\S]*?\*\/)*/y;
const number = /(?=\.?\d)(?:0x[\w.]*|(?:e[+-]|[\w.])*)/iy;
const name = /[\p{L}_][\p{L}\p{Nd}_]*/uy;
const strange = /--|\+\+|\/\*|[\s\S]/uy;

/** Longer ones first, so that <= is not read as <. */
const signs = [...Object.keys(operators), '!', '(', ')'].sort((a, b) => b.length - a.length);

const advice: Readonly<Record<string, string>> = {
  '=': 'use == to compare',
  '&': 'use && for "and"',
  '|': 'use || for "or"',
  '--': 'put a space between them',
  '++': 'use a single +',
  '/*': 'close the comment with */',
};

/** The words of a rule; what can be none is an error. */
export function tokensOf(text: string): readonly Token[] {
  const tokens: Token[] = [];
  let at = 0;
  const take = (pattern: RegExp): string => {
    pattern.lastIndex = at;
    return pattern.exec(text)?.[0] ?? '';
  };
  for (;;) {
    at += take(blank).length;
    if (at >= text.length) return [...tokens, { kind: 'end', text: '', at: text.length }];
    const token = tokenAt(text, at, take);
    if (token === undefined) throw meaningless(take(strange), at);
    tokens.push(token);
    at += token.text.length;
  }
}

function tokenAt(text: string, at: number, take: (pattern: RegExp) => string): Token | undefined {
  const digits = take(number);
  if (digits !== '') return { kind: 'number', text: digits, at };
  const letters = take(name);
  if (letters !== '') return { kind: 'name', text: letters, at };
  if (take(strange).length > 1) return undefined;
  const sign = signs.find((candidate) => text.startsWith(candidate, at));
  return sign === undefined ? undefined : { kind: 'sign', text: sign, at };
}

function meaningless(text: string, at: number): RuleError {
  const code = text.codePointAt(0) ?? 0;
  // Some characters cannot be seen, such as the space that web pages put between words.
  if (!/^[\p{L}\p{N}\p{P}\p{S}]/u.test(text))
    return new RuleError(
      at,
      `unexpected character U+${code.toString(16).toUpperCase().padStart(4, '0')}`,
      'replace it with a plain space, or remove it',
    );
  return new RuleError(at, `unexpected ${text}`, advice[text] ?? `the operators are ${signs.join(' ')}`);
}

const decimal = String.raw`\d+(?:_\d+)*`;
const float = new RegExp(
  String.raw`^(?:${decimal}\.(?:${decimal})?|\.${decimal}|${decimal}(?=e))(?:e[+-]?${decimal})?$`,
  'i',
);
const integer = /^(?:0|[1-9]\d*(?:_\d+)*|0x[\da-f]+|0b[01]+|0o?[0-7]+)$/i;
const largest = 2n ** 63n - 1n;

/** The number that a text of digits stands for in Go; undefined for a text that is none, and for a number out of range. */
export function numeral(text: string): Term | undefined {
  const digits = text.replaceAll('_', '');
  if (float.test(text)) {
    const value = Number(digits);
    return Number.isFinite(value) ? { kind: 'float', value: () => value } : undefined;
  }
  if (!integer.test(text)) return undefined;
  // A zero in front makes a number octal: 010 is 8.
  const value = BigInt(digits.replace(/^0(?=\d)/, '0o'));
  return value > largest ? undefined : { kind: 'integer', value };
}
