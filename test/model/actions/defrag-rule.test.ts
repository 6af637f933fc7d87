import { describe, expect, test } from 'vitest';
import {
  type DefragRule,
  parseDefragRule,
  type RuleVariables,
  toRuleVariables,
} from '../../../src/model/actions/defrag-rule.ts';

const MiB = 1024 * 1024;
const full = toRuleVariables({ sizeBytes: 1800 * MiB, inUseBytes: 1700 * MiB, quotaBytes: 2048 * MiB });
const sparse = toRuleVariables({ sizeBytes: 600 * MiB, inUseBytes: 200 * MiB, quotaBytes: 2048 * MiB });
const small = toRuleVariables({ sizeBytes: 100 * MiB, inUseBytes: 60 * MiB, quotaBytes: 2048 * MiB });

describe('member variables', () => {
  test('are its sizes, free space and quota usage', () =>
    expect(toRuleVariables({ sizeBytes: 300, inUseBytes: 100, quotaBytes: 400 })).toEqual({
      dbSize: 300,
      dbSizeInUse: 100,
      dbSizeFree: 200,
      dbQuota: 400,
      dbQuotaUsage: 0.75,
    }));
});

describe('a rule', () => {
  test.each([
    // Rules from etcd-defrag's documentation and from its users.
    ['dbSize > dbQuota*80/100 || dbSize - dbSizeInUse > 200*1024*1024', true, true, false],
    ['dbSize > dbQuota*80/100 && dbSize - dbSizeInUse > 200*1024*1024', false, false, false],
    ['dbQuotaUsage > 0.8 || dbSizeFree > 200*1024*1024', true, true, false],
    ['dbQuotaUsage > 0.8 && dbSizeFree > 200*1024*1024', false, false, false],
    ['dbSizeInUse / dbSize < 0.5', false, true, false],
    [
      'dbQuotaUsage > 0.2 && ((dbSize - dbSizeInUse) * 100 / dbSize > 30 || dbSizeFree > 1024 * 1024 * 1024)',
      false,
      true,
      false,
    ],
  ])('%s', (text, ...expected) => {
    const { matches } = parseRule(text);
    expect([full, sparse, small].map(matches)).toEqual(expected);
  });
});

describe('the syntax matches goval:', () => {
  test.each([
    'true',
    '!false',
    '!!true',
    // Division truncates only if both operands are integers.
    '80/100 == 0',
    '80/100.0 == 0.8',
    '-7/2 == -3',
    '-7%3 == -1',
    '5.5%2 == 1.5',
    'dbSize*80/100 == 80',
    'dbSize*(80/100) == 0',
    'dbSizeInUse/dbSize == 0.6',
    // Precedence from highest to lowest: multiplication, addition, comparison, equality, &&, ||. All are
    // left-associative.
    '1 + 2 * 3 == 7',
    '(1 + 2) * 3 == 9',
    '12 - 7 - 5 == 0',
    '144 / 12 / 6 == 2',
    'true || false && false',
    '1 < 2 == true',
    'false == 2 < 1',
    '-dbSize + 200 == 100',
    '!true == false',
    'dbSize > -1 && - -1 == 1',
    'dbSize >-1',
    '!(dbSize<-1)',
    // All of Go's number literals.
    '1e3 == 1000 && 1.5E-1 == .15 && 5. == 5',
    '200_000 == 200000',
    '0x1F == 31 && 0b11 == 3 && 0o17 == 15',
    '010 == 8',
    // Integers are exact and have 64 bits. They are rounded when compared with a float.
    '9223372036854775807 + 1 < 0',
    '9007199254740993 != 9007199254740992',
    '9007199254740993 == 9007199254740992.0',
    // Dividing a float by zero is not an error.
    'dbSize/0 > 1e300',
    'dbSize%0 != dbSize%0',
    // Line breaks and comments.
    'dbSize\n\t> 1 // one byte\r\n && /* and\n more */ true',
  ])('%s', (text) =>
    expect(parseRule(text).matches(toRuleVariables({ sizeBytes: 100, inUseBytes: 60, quotaBytes: 200 }))).toBe(true),
  );

  test('a zero quota is not an error', () => {
    const variables: RuleVariables = toRuleVariables({ sizeBytes: 100, inUseBytes: 60, quotaBytes: 0 });
    expect(parseRule('dbQuotaUsage > 0.8').matches(variables)).toBe(true);
  });
});

describe('an invalid rule is reported with its position:', () => {
  test.each([
    ['dbsize > 1', '^dbsize', 'unknown variable dbsize: did you mean dbSize?'],
    ['1 < dbQuotaUsed', '1 < ^dbQuotaUsed', 'unknown variable dbQuotaUsed: did you mean dbQuotaUsage?'],
    ['1 < x', '1 < ^x', 'unknown variable x: valid values are dbSize, dbSizeInUse, dbSizeFree, dbQuota, dbQuotaUsage'],
    ['dbSize = 1', 'dbSize ^= 1', 'unexpected =: use == to compare'],
    ['true & true', 'true ^& true', 'unexpected &: use && for "and"'],
    ['true | true', 'true ^| true', 'unexpected |: use || for "or"'],
    ['1--1 == 2', '1^--1 == 2', 'unexpected --: put a space between them'],
    ['true /* yes', 'true ^/* yes', 'unexpected /*: close the comment with */'],
    ['true ? 1 : 2', 'true ^? 1 : 2', 'unexpected ?: the operators are || && == != <= >= < > + - * / % ! ( )'],
    ['dbSize\u00a0> 1', 'dbSize^\u00a0> 1', 'unexpected character U+00A0: replace it with a plain space, or remove it'],
    ['dbSize > 200MB', 'dbSize > ^200MB', '200MB is not a number: write it without a unit, as 0.8 or 200*1024*1024'],
    ['dbSize > 08', 'dbSize > ^08', '08 is not a number: write it without a unit, as 0.8 or 200*1024*1024'],
    ['dbSize > 1e999', 'dbSize > ^1e999', '1e999 is not a number: write it without a unit, as 0.8 or 200*1024*1024'],
    ['dbSize >', 'dbSize >^', 'the rule is incomplete: add a number or a variable'],
    ['dbSize > && true', 'dbSize > ^&& true', 'a value is missing before &&: add a number or a variable'],
    ['dbQuotaUsage > 80%', 'dbQuotaUsage > 80%^', '% needs a number after it: use 0.8 for 80 percent'],
    ['1 < (dbSize - 1', '1 < ^(dbSize - 1', 'this ( is not closed: add a closing )'],
    ['1 < dbSize)', '1 < dbSize^)', 'unmatched ): remove it, or add an opening ('],
    ['(true true)', '(true ^true)', 'an operator is missing before true: add one of || && == != < <= > >= + - * / %'],
    [' dbSize + 1', ' ^dbSize + 1', 'the rule is a number: compare it, as in dbSize > 100'],
    ['true && dbSize', 'true && ^dbSize', '&& needs conditions, but this is a number: compare it, as in dbSize > 100'],
    ['dbSize || true', '^dbSize || true', '|| needs conditions, but this is a number: compare it, as in dbSize > 100'],
    ['1 < dbSize < 5', '^1 < dbSize < 5', '< needs numbers, but this is a condition: join conditions with && or ||'],
    ['1 + true > 0', '1 + ^true > 0', '+ needs numbers, but this is a condition: join conditions with && or ||'],
    ['dbSize == true', '^dbSize == true', '== compares a number with a condition: use two numbers or two conditions'],
    ['!dbSize > 1', '!^dbSize > 1', '! needs a condition: use !(dbSize > 100)'],
    ['-true', '-^true', '- needs a number: use ! to negate a condition'],
    ['dbSize > 1/0', 'dbSize > 1/^0', 'division by zero: use another number'],
    ['true || 1%(1-1) > 0', 'true || 1%^(1-1) > 0', 'division by zero: use another number'],
    ['', '^', 'the rule is incomplete: add a number or a variable'],
  ])('%s', (text, marked, message) => {
    const at = marked.indexOf('^');
    expect(parseDefragRule(text)).toEqual({ message, at });
  });

  test('the message stays short for a token of any length', () => {
    const problem = parseDefragRule(`1 < ${'x'.repeat(900)}`);
    expect('message' in problem && problem.message.length).toBeLessThan(150);
  });
});

function parseRule(text: string): DefragRule {
  const rule = parseDefragRule(text);
  if ('message' in rule) throw new Error(`${text}: ${rule.message}`);
  return rule;
}
