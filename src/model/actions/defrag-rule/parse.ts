import { suggestValue } from '../../../util/strings.ts';
import { applyOperator, negateTerm, type RuleOperator, type RuleTerm, ruleOperators } from './operators.ts';

/** `at` is the offset of the error in the rule text. */
export class RuleError extends Error {
  readonly at: number;

  constructor(at: number, problem: string, advice: string) {
    super(`${problem}: ${advice}`);
    this.name = 'RuleError';
    this.at = at;
  }
}

/** `at` is the offset in the rule text. The last token has the kind `end` and no text. */
type RuleToken = {
  readonly kind: 'number' | 'name' | 'symbol' | 'end';
  readonly text: string;
  readonly at: number;
};

/** A term and its offset in the rule text. */
type Operand = { readonly term: RuleTerm; readonly at: number };

/**
 * Parses and type-checks a rule like the Go library goval, or throws a RuleError. The parser recurses for each
 * parenthesis, so the caller must limit the length of the text.
 */
export function parseRuleTerm(text: string, names: readonly string[]): RuleTerm {
  const tokens = tokenizeRule(text);
  const end: RuleToken = { kind: 'end', text: '', at: text.length };
  let position = 0;
  const peek = (): RuleToken => tokens[position] ?? end;

  const { term } = parseBinary(0);
  if (peek().kind !== 'end') throw createExtraTokenError(peek());
  return term;

  /** Precedence climbing: parses an operand and all following operators of at least `minRank`. */
  function parseBinary(minRank: number): Operand {
    let left = parseOperand();
    for (;;) {
      const token = peek();
      const operator = token.kind === 'symbol' ? ruleOperators[token.text] : undefined;
      if (operator === undefined || operator.rank < minRank) return left;
      position += 1;
      left = { term: applyBinary(token, operator, left, parseBinary(operator.rank + 1)), at: left.at };
    }
  }

  function parseOperand(): Operand {
    const token = peek();
    const previous = tokens[position - 1];
    position += 1;
    const { at } = token;
    if (token.kind === 'number') return { term: parseNumber(token), at };
    if (token.kind === 'name') return { term: parseName(token, names), at };
    if (token.text === '!') return { term: applyNot(parseOperand()), at };
    if (token.text === '-') return { term: applyMinus(parseOperand()), at };
    if (token.text !== '(') throw createMissingValueError(token, previous);
    const { term } = parseBinary(0);
    if (peek().kind === 'end') throw new RuleError(at, 'this ( is not closed', 'add a closing )');
    if (peek().text !== ')') throw createExtraTokenError(peek());
    position += 1;
    return { term, at };
  }
}

function parseNumber({ text, at }: RuleToken): RuleTerm {
  const term = parseGoNumber(text);
  if (term === undefined)
    throw new RuleError(at, `${truncate(text)} is not a number`, 'write it without a unit, as 0.8 or 200*1024*1024');
  return term;
}

function parseName({ text, at }: RuleToken, names: readonly string[]): RuleTerm {
  if (text === 'true' || text === 'false') return { kind: 'condition', value: () => text === 'true' };
  if (!names.includes(text)) throw new RuleError(at, `unknown variable ${truncate(text)}`, suggestValue(text, names));
  return { kind: 'float', value: (variables) => variables[text] ?? Number.NaN };
}

function applyNot({ term, at }: Operand): RuleTerm {
  if (term.kind !== 'condition') throw new RuleError(at, '! needs a condition', 'use !(dbSize > 100)');
  return { kind: 'condition', value: (variables) => !term.value(variables) };
}

function applyMinus({ term, at }: Operand): RuleTerm {
  if (term.kind === 'condition') throw new RuleError(at, '- needs a number', 'use ! to negate a condition');
  return negateTerm(term);
}

function applyBinary({ text: symbol }: RuleToken, operator: RuleOperator, left: Operand, right: Operand): RuleTerm {
  const isIntegerDivision = (symbol === '/' || symbol === '%') && left.term.kind === 'integer';
  if (isIntegerDivision && right.term.kind === 'integer' && right.term.value === 0n)
    throw new RuleError(right.at, 'division by zero', 'use another number');
  const term = applyOperator(operator, left.term, right.term);
  if (term !== undefined) return term;
  const wantsConditions = operator.conditions !== undefined;
  const { at } = (left.term.kind === 'condition') === wantsConditions ? right : left;
  if (!wantsConditions)
    throw new RuleError(at, `${symbol} needs numbers, but this is a condition`, 'join conditions with && or ||');
  if (!operator.compare)
    throw new RuleError(at, `${symbol} needs conditions, but this is a number`, 'compare it, as in dbSize > 100');
  throw new RuleError(at, `${symbol} compares a number with a condition`, 'use two numbers or two conditions');
}

function createMissingValueError({ text, at }: RuleToken, previous: RuleToken | undefined): RuleError {
  if (previous?.text === '%') return new RuleError(at, '% needs a number after it', 'use 0.8 for 80 percent');
  const problem = text === '' ? 'the rule is incomplete' : `a value is missing before ${text}`;
  return new RuleError(at, problem, 'add a number or a variable');
}

function createExtraTokenError({ text, at }: RuleToken): RuleError {
  if (text === ')') return new RuleError(at, 'unmatched )', 'remove it, or add an opening (');
  const symbols = Object.keys(ruleOperators).join(' ');
  return new RuleError(at, `an operator is missing before ${truncate(text)}`, `add one of ${symbols}`);
}

function truncate(word: string): string {
  return word.length > 40 ? `${[...word].slice(0, 30).join('')}...` : word;
}

/** Matches whitespace and Go comments, but not an unclosed comment. */
const blankPattern = /(?:[ \t\r\n]|\/\/[^\n]*|\/\*[\s\S]*?\*\/)*/y;
const numberPattern = /(?=\.?\d)(?:0x[\w.]*|(?:e[+-]|[\w.])*)/iy;
const namePattern = /[\p{L}_][\p{L}\p{Nd}_]*/uy;
const invalidPattern = /--|\+\+|\/\*|[\s\S]/uy;

/** Longer ones first, so that <= is not read as <. */
const symbols = [...Object.keys(ruleOperators), '!', '(', ')'].sort((a, b) => b.length - a.length);

const advice: Readonly<Record<string, string>> = {
  '=': 'use == to compare',
  '&': 'use && for "and"',
  '|': 'use || for "or"',
  '--': 'put a space between them',
  '++': 'use a single +',
  '/*': 'close the comment with */',
};

function tokenizeRule(text: string): readonly RuleToken[] {
  const tokens: RuleToken[] = [];
  let at = 0;
  const match = (pattern: RegExp): string => {
    pattern.lastIndex = at;
    return pattern.exec(text)?.[0] ?? '';
  };
  for (;;) {
    at += match(blankPattern).length;
    if (at >= text.length) return [...tokens, { kind: 'end', text: '', at: text.length }];
    const token = readToken(text, at, match);
    if (token === undefined) throw createCharacterError(match(invalidPattern), at);
    tokens.push(token);
    at += token.text.length;
  }
}

function readToken(text: string, at: number, match: (pattern: RegExp) => string): RuleToken | undefined {
  const digits = match(numberPattern);
  if (digits !== '') return { kind: 'number', text: digits, at };
  const letters = match(namePattern);
  if (letters !== '') return { kind: 'name', text: letters, at };
  if (match(invalidPattern).length > 1) return undefined;
  const symbol = symbols.find((candidate) => text.startsWith(candidate, at));
  return symbol === undefined ? undefined : { kind: 'symbol', text: symbol, at };
}

function createCharacterError(text: string, at: number): RuleError {
  const hex = (text.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0');
  // Some characters are invisible, such as a non-breaking space copied from a web page.
  if (!/^[\p{L}\p{N}\p{P}\p{S}]/u.test(text))
    return new RuleError(at, `unexpected character U+${hex}`, 'replace it with a plain space, or remove it');
  return new RuleError(at, `unexpected ${text}`, advice[text] ?? `the operators are ${symbols.join(' ')}`);
}

const decimal = String.raw`\d+(?:_\d+)*`;
const floatPattern = new RegExp(
  String.raw`^(?:${decimal}\.(?:${decimal})?|\.${decimal}|${decimal}(?=e))(?:e[+-]?${decimal})?$`,
  'i',
);
const integerPattern = /^(?:0|[1-9]\d*(?:_\d+)*|0x[\da-f]+|0b[01]+|0o?[0-7]+)$/i;
const maxInt64 = 2n ** 63n - 1n;

/** Parses a Go number literal. Returns undefined if it is invalid or out of range. */
function parseGoNumber(text: string): RuleTerm | undefined {
  const digits = text.replaceAll('_', '');
  if (floatPattern.test(text)) {
    const value = Number(digits);
    return Number.isFinite(value) ? { kind: 'float', value: () => value } : undefined;
  }
  if (!integerPattern.test(text)) return undefined;
  // A leading zero makes a number octal: 010 is 8.
  const value = BigInt(digits.replace(/^0(?=\d)/, '0o'));
  return value > maxInt64 ? undefined : { kind: 'integer', value };
}
