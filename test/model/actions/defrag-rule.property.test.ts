import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { parseDefragRule, toRuleVariables } from '../../../src/model/actions/defrag-rule.ts';

/** An integer is a bigint and a float is a number, because Go divides them differently. */
type Value = bigint | number | boolean;

type Tree =
  | { readonly leaf: string; readonly value: Value | undefined }
  | { readonly sign: string; readonly sides: readonly [Tree] | readonly [Tree, Tree] };

const variables = toRuleVariables({ sizeBytes: 300e6, inUseBytes: 123_456_789, quotaBytes: 2 ** 31 });
const precedenceLevels = [['||'], ['&&'], ['==', '!='], ['<', '<=', '>', '>='], ['+', '-'], ['*', '/', '%']];

describe('any text', () => {
  const words = [
    'dbSize',
    'dbQuotaUsage',
    'true',
    '0',
    '1',
    '0.5',
    '1e',
    '0x',
    '_',
    '.',
    '!',
    '-',
    '(',
    ')',
    '&&',
    '||',
    '==',
    '<',
    '/',
    '*',
    '%',
    ' ',
    '\n',
    '=',
  ];
  const texts = fc.oneof(
    fc.string({ unit: 'binary', maxLength: 30 }),
    fc.array(fc.constantFrom(...words)).map((parts) => parts.join('')),
  );

  test('parses to an evaluable rule or an error with a position', async () => {
    await fc.assert(
      fc.property(texts, (text) => {
        const rule = parseDefragRule(text);
        if ('matches' in rule) return typeof rule.matches(variables) === 'boolean';
        return /^[^\n]+: [^\n]+$/.test(rule.message) && rule.at >= 0 && rule.at <= text.length;
      }),
      { numRuns: 2000 },
    );
  });

  test.each(['(', '!', '- ', '/*', '(1+', '1-(', 'true&&', '1<', '((true)==', '1', '1_', '_', ' '])(
    'is handled with many repeated %j',
    (part) => {
      for (const length of [999, 1000, 1001, 1e6]) {
        for (const end of ['', '1', 'true']) {
          const text = part.repeat(Math.ceil(length / part.length)).slice(0, length - end.length) + end;
          const rule = parseDefragRule(text);
          if ('matches' in rule) rule.matches(variables);
          else if (length > 1000)
            expect(rule).toEqual({ message: `the rule has ${length} characters, but the limit is 1000`, at: 1000 });
        }
      }
    },
  );

  test('is read to its full depth', () => {
    const depth = 498;
    expect(parseDefragRule(`${'('.repeat(depth)}true${')'.repeat(depth)}`)).toHaveProperty('matches');
    const rule = parseDefragRule(`${'!'.repeat(996)}true`);
    expect('matches' in rule && rule.matches(variables)).toBe(true);
  });
});

describe('a printed syntax tree', () => {
  const whole = fc.bigInt({ min: 0n, max: 2n ** 63n - 1n }).map((value): Tree => ({ leaf: String(value), value }));
  const few = fc.nat(3).map((value): Tree => ({ leaf: String(value), value: BigInt(value) }));
  const float = fc.double({ min: 0, noNaN: true, noDefaultInfinity: true }).map((value): Tree => {
    const text = String(value);
    return { leaf: /[.e]/.test(text) ? text : `${text}.0`, value };
  });
  const named = fc.constantFrom(...Object.entries(variables)).map(([leaf, value]): Tree => ({ leaf, value }));
  const { number, condition } = fc.letrec<{ number: Tree; condition: Tree }>((tie) => ({
    number: fc.oneof(
      { depthSize: 'medium' },
      fc.oneof(whole, few, float, named),
      generateBinary(fc.constantFrom('+', '-', '*', '/', '%'), tie('number')),
      generateUnary('-', tie('number')),
    ),
    condition: fc.oneof(
      { depthSize: 'medium' },
      fc.boolean().map((value): Tree => ({ leaf: String(value), value })),
      generateBinary(fc.constantFrom('==', '!=', '<', '<=', '>', '>='), tie('number')),
      generateBinary(fc.constantFrom('==', '!=', '&&', '||'), tie('condition')),
      generateUnary('!', tie('condition')),
    ),
  }));

  test('evaluates like the original tree', async () => {
    await fc.assert(
      fc.property(condition, fc.constantFrom('', ' ', '\n', '/**/'), (tree, space) => {
        const text = formatTree(tree, space);
        fc.pre(text.length <= 1000);
        const rule = parseDefragRule(text);
        const value = evaluateTree(tree);
        if (value === undefined) expect(rule).toMatchObject({ message: 'division by zero: use another number' });
        else expect('matches' in rule ? rule.matches(variables) : rule).toBe(value);
      }),
      { numRuns: 2000 },
    );
  });

  test('is rejected if it yields a number', async () => {
    await fc.assert(
      fc.property(number, (tree) => {
        const text = formatTree(tree, ' ');
        fc.pre(text.length <= 1000);
        expect(parseDefragRule(text)).toHaveProperty('message');
      }),
    );
  });
});

function generateBinary(signs: fc.Arbitrary<string>, side: fc.Arbitrary<Tree>): fc.Arbitrary<Tree> {
  return fc.tuple(signs, side, side).map(([sign, left, right]) => ({ sign, sides: [left, right] }));
}

function generateUnary(sign: string, side: fc.Arbitrary<Tree>): fc.Arbitrary<Tree> {
  return side.map((only) => ({ sign, sides: [only] }));
}

const getPrecedence = (tree: Tree): number =>
  'leaf' in tree || tree.sides.length === 1
    ? precedenceLevels.length
    : precedenceLevels.findIndex((signs) => signs.includes(tree.sign));

/** Formats a tree, with parentheses only where operator precedence requires them. */
function formatTree(tree: Tree, space: string): string {
  if ('leaf' in tree) return tree.leaf;
  const [first, second] = tree.sides;
  const part = (side: Tree, least: number) =>
    getPrecedence(side) < least ? `(${formatTree(side, space)})` : formatTree(side, space);
  if (second === undefined) return `${tree.sign} ${part(first, precedenceLevels.length)}`;
  const rank = getPrecedence(tree);
  return `${part(first, rank)}${space}${tree.sign} ${part(second, rank + 1)}`;
}

/**
 * Evaluates the tree as Go does. Returns undefined for an integer division by zero, even in a
 * short-circuited operand.
 */
function evaluateTree(tree: Tree): Value | undefined {
  if ('leaf' in tree) return tree.value;
  const [left, right] = tree.sides.map(evaluateTree);
  if (left === undefined || (tree.sides.length === 2 && right === undefined)) return undefined;
  if (right === undefined)
    return typeof left === 'boolean' ? !left : typeof left === 'bigint' ? BigInt.asIntN(64, -left) : -left;
  if (typeof left === 'bigint' && typeof right === 'bigint') return applyIntegerOperator(tree.sign, left, right);
  if (typeof left === 'boolean')
    return { '==': left === right, '!=': left !== right, '&&': left && right, '||': left || right }[tree.sign];
  return applyFloatOperator(tree.sign, Number(left), Number(right));
}

function applyIntegerOperator(sign: string, left: bigint, right: bigint): Value | undefined {
  if (sign === '+') return BigInt.asIntN(64, left + right);
  if (sign === '-') return BigInt.asIntN(64, left - right);
  if (sign === '*') return BigInt.asIntN(64, left * right);
  if (sign === '/') return right === 0n ? undefined : BigInt.asIntN(64, left / right);
  if (sign === '%') return right === 0n ? undefined : left % right;
  return compareValues(sign, left, right);
}

function applyFloatOperator(sign: string, left: number, right: number): Value | undefined {
  if (sign === '+') return left + right;
  if (sign === '-') return left - right;
  if (sign === '*') return left * right;
  if (sign === '/') return left / right;
  if (sign === '%') return left % right;
  return compareValues(sign, left, right);
}

function compareValues<T extends bigint | number>(sign: string, left: T, right: T): boolean | undefined {
  return {
    '==': left === right,
    '!=': left !== right,
    '<': left < right,
    '<=': left <= right,
    '>': left > right,
    '>=': left >= right,
  }[sign];
}
