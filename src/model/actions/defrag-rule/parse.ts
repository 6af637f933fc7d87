import { suggestion } from '../../basics/did-you-mean.ts';
import { combine, negative, type Operator, operators, type Term } from './operators.ts';
import { numeral, RuleError, type Token, tokensOf } from './tokens.ts';

/** A term, and where it begins in the text. */
type Placed = { readonly term: Term; readonly at: number };

/**
 * Reads a rule over the named variables as the Go library goval does, and checks the kinds of all its parts. Throws a RuleError.
 * It calls itself for each parenthesis, so the caller has to limit the length of the text.
 */
export function parse(text: string, names: readonly string[]): Term {
  const tokens = tokensOf(text);
  const end: Token = { kind: 'end', text: '', at: text.length };
  let position = 0;
  const peek = (): Token => tokens[position] ?? end;

  const { term } = operation(0);
  if (peek().kind !== 'end') throw surplus(peek());
  return term;

  /** An operand, and all that follows it by operators of at least this rank. */
  function operation(least: number): Placed {
    let left = operand();
    for (;;) {
      const sign = peek();
      const operator = sign.kind === 'sign' ? operators[sign.text] : undefined;
      if (operator === undefined || operator.rank < least) return left;
      position += 1;
      left = { term: joined(sign, operator, left, operation(operator.rank + 1)), at: left.at };
    }
  }

  function operand(): Placed {
    const token = peek();
    const before = tokens[position - 1];
    position += 1;
    const { at } = token;
    if (token.kind === 'number') return { term: numberOf(token), at };
    if (token.kind === 'name') return { term: named(token, names), at };
    if (token.text === '!') return { term: opposite(operand()), at };
    if (token.text === '-') return { term: negated(operand()), at };
    if (token.text !== '(') throw missing(token, before);
    const { term } = operation(0);
    if (peek().kind === 'end') throw new RuleError(at, 'this ( is not closed', 'add a closing )');
    if (peek().text !== ')') throw surplus(peek());
    position += 1;
    return { term, at };
  }
}

function numberOf({ text, at }: Token): Term {
  const term = numeral(text);
  if (term === undefined)
    throw new RuleError(at, `${shown(text)} is not a number`, 'write it without a unit, as 0.8 or 200*1024*1024');
  return term;
}

function named({ text, at }: Token, names: readonly string[]): Term {
  if (text === 'true' || text === 'false') return { kind: 'condition', value: () => text === 'true' };
  if (!names.includes(text)) throw new RuleError(at, `unknown variable ${shown(text)}`, suggestion(text, names));
  return { kind: 'float', value: (variables) => variables[text] ?? Number.NaN };
}

function opposite({ term, at }: Placed): Term {
  if (term.kind !== 'condition') throw new RuleError(at, '! needs a condition', 'use !(dbSize > 100)');
  return { kind: 'condition', value: (variables) => !term.value(variables) };
}

function negated({ term, at }: Placed): Term {
  if (term.kind === 'condition') throw new RuleError(at, '- needs a number', 'use ! to negate a condition');
  return negative(term);
}

function joined({ text: sign }: Token, operator: Operator, left: Placed, right: Placed): Term {
  if (
    (sign === '/' || sign === '%') &&
    left.term.kind === 'integer' &&
    right.term.kind === 'integer' &&
    right.term.value === 0n
  )
    throw new RuleError(right.at, 'division by zero', 'use another number');
  const term = combine(operator, left.term, right.term);
  if (term !== undefined) return term;
  const wantsConditions = operator.conditions !== undefined;
  const { at } = (left.term.kind === 'condition') === wantsConditions ? right : left;
  if (!wantsConditions)
    throw new RuleError(at, `${sign} needs numbers, but this is a condition`, 'join conditions with && or ||');
  if (!operator.compare)
    throw new RuleError(at, `${sign} needs conditions, but this is a number`, 'compare it, as in dbSize > 100');
  throw new RuleError(at, `${sign} compares a number with a condition`, 'use two numbers or two conditions');
}

function missing({ text, at }: Token, before: Token | undefined): RuleError {
  if (before?.text === '%') return new RuleError(at, '% needs a number after it', 'use 0.8 for 80 percent');
  const problem = text === '' ? 'the rule is incomplete' : `a value is missing before ${text}`;
  return new RuleError(at, problem, 'add a number or a variable');
}

/** What stands where an operator or the end has to be. */
function surplus({ text, at }: Token): RuleError {
  if (text === ')') return new RuleError(at, 'unmatched )', 'remove it, or add an opening (');
  const known = Object.keys(operators).join(' ');
  return new RuleError(at, `an operator is missing before ${shown(text)}`, `add one of ${known}`);
}

function shown(word: string): string {
  return word.length > 40 ? `${[...word].slice(0, 30).join('')}...` : word;
}
