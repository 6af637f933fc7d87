type Variables = Readonly<Record<string, number>>;

/** Integers are always constants, because all variables are floats. Dividing two integers truncates: 80/100 is 0. */
export type RuleTerm =
  | { readonly kind: 'integer'; readonly value: bigint }
  | { readonly kind: 'float'; readonly value: (variables: Variables) => number }
  | { readonly kind: 'condition'; readonly value: (variables: Variables) => boolean };

type NumberTerm = Exclude<RuleTerm, { kind: 'condition' }>;

/** A binary operator, with an implementation for each operand type that it accepts. */
export type RuleOperator = {
  readonly rank: number;
  readonly conditions?: (left: boolean, right: boolean) => boolean;
  readonly compare?: <T extends number | bigint>(left: T, right: T) => boolean;
  readonly integers?: (left: bigint, right: bigint) => bigint;
  readonly floats?: (left: number, right: number) => number;
};

/** Precedence and semantics follow Go. A higher rank binds more tightly. */
export const ruleOperators: Readonly<Record<string, RuleOperator>> = {
  '||': { rank: 1, conditions: (left, right) => left || right },
  '&&': { rank: 2, conditions: (left, right) => left && right },
  '==': { rank: 3, conditions: (left, right) => left === right, compare: (left, right) => left === right },
  '!=': { rank: 3, conditions: (left, right) => left !== right, compare: (left, right) => left !== right },
  '<': { rank: 4, compare: (left, right) => left < right },
  '<=': { rank: 4, compare: (left, right) => left <= right },
  '>': { rank: 4, compare: (left, right) => left > right },
  '>=': { rank: 4, compare: (left, right) => left >= right },
  '+': { rank: 5, integers: (left, right) => left + right, floats: (left, right) => left + right },
  '-': { rank: 5, integers: (left, right) => left - right, floats: (left, right) => left - right },
  '*': { rank: 6, integers: (left, right) => left * right, floats: (left, right) => left * right },
  '/': { rank: 6, integers: (left, right) => left / right, floats: (left, right) => left / right },
  '%': { rank: 6, integers: (left, right) => left % right, floats: (left, right) => left % right },
};

/** Returns undefined if the operator does not accept the operand types. */
export function applyOperator(operator: RuleOperator, left: RuleTerm, right: RuleTerm): RuleTerm | undefined {
  const { conditions, compare, integers, floats } = operator;
  if (conditions && left.kind === 'condition' && right.kind === 'condition')
    return { kind: 'condition', value: (variables) => conditions(left.value(variables), right.value(variables)) };
  if (left.kind === 'condition' || right.kind === 'condition') return undefined;
  if (left.kind === 'integer' && right.kind === 'integer') {
    if (integers) return toInteger(integers(left.value, right.value));
    return compare && { kind: 'condition', value: () => compare(left.value, right.value) };
  }
  const [first, second] = [asFloat(left), asFloat(right)];
  if (floats) return { kind: 'float', value: (variables) => floats(first(variables), second(variables)) };
  return compare && { kind: 'condition', value: (variables) => compare(first(variables), second(variables)) };
}

export function negateTerm(term: NumberTerm): RuleTerm {
  return term.kind === 'integer'
    ? toInteger(-term.value)
    : { kind: 'float', value: (variables) => -term.value(variables) };
}

/** Integers wrap around at 64 bits, as in Go. */
function toInteger(value: bigint): RuleTerm {
  return { kind: 'integer', value: BigInt.asIntN(64, value) };
}

function asFloat(term: NumberTerm): (variables: Variables) => number {
  if (term.kind === 'float') return term.value;
  const value = Number(term.value);
  return () => value;
}
