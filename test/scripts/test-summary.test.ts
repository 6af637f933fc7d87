import { expect, test } from 'vitest';
import { type FileResult, mergeRetry, selectRetries, summarize } from '../../scripts/test/summary.ts';

const makeResult = (changes: Partial<FileResult> = {}): FileResult => ({
  ...{ project: 'live', file: 'test/a.test.ts', seconds: 1, cpuSeconds: 1, passed: 2, failed: [], skipped: [] },
  canRetry: true,
  ...changes,
});
const explainedSkip = { skipped: [{ name: 'one', reason: 'it needs root' }] };

test.each([
  ['all tests pass', true, [makeResult(), makeResult()], true, '4 passed, 0 failed, 0 skipped'],
  ['a test fails', false, [makeResult({ failed: ['one'] })], false, '2 passed, 1 failed, 0 skipped'],
  ['a test passed its retry', true, [makeResult({ flaky: ['one'] })], true, '2 passed, 0 failed, 0 skipped, 1 flaky'],
  ['no test ran', false, [], false, '0 passed, 0 failed, 0 skipped'],
  [
    'a test is skipped outside CI',
    false,
    [makeResult({ skipped: [{ name: 'one' }] })],
    true,
    '2 passed, 0 failed, 1 skipped',
  ],
  [
    'CI has a skip without a reason',
    true,
    [makeResult({ skipped: [{ name: 'one' }] })],
    false,
    '2 passed, 1 failed, 0 skipped',
  ],
  ['CI has a skip with a reason', true, [makeResult(explainedSkip)], true, '2 passed, 0 failed, 1 skipped'],
])('%s', (_, isCi, results, isGreen, totals) => {
  const summary = summarize(results, { isCi });
  expect({ isGreen: summary.isGreen, totals: summary.lines.at(-1) }).toEqual({ isGreen, totals });
});

test.each<[string, Partial<FileResult>[], number]>([
  ['a live file', [{}], 1],
  ['a unit file', [{ project: 'unit' }], 0],
  ['a slow file', [{ project: 'slow' }], 0],
  ['a live file beside a unit file', [{}, { project: 'unit' }], 0],
  ['a safety test', [{ canRetry: false }], 0],
  ['a live file beside a safety test', [{}, { canRetry: false }], 0],
  ['five files', [{}, {}, {}, {}, {}], 0],
])('retries after a failure of %s', (_, failed, count) => {
  expect(selectRetries([makeResult(), ...failed.map((one) => makeResult({ failed: ['one'], ...one }))])).toHaveLength(
    count,
  );
});

test('a retry that passes also clears the skips that a failed hook caused', () => {
  const first = makeResult({ failed: ['(outside a test): timeout'], skipped: [{ name: 'one' }] });
  const { lines, isGreen } = summarize([mergeRetry(first, [makeResult()])], { isCi: true });
  expect(isGreen).toBe(true);
  expect(lines.at(-1)).toMatch(/0 failed, 0 skipped, 1 flaky$/);
});

test.each<[string, FileResult[]]>([
  ['fails again', [makeResult({ failed: ['one'] })]],
  ['crashes', [makeResult(), makeResult({ file: 'vitest', failed: ['exit code 1'] })]],
  ['does not run the file', []],
])('a retry that %s keeps the failure', (_, retry) => {
  const first = makeResult({ failed: ['one'] });
  expect(mergeRetry(first, retry)).toBe(first);
});

test('the summary says what was left out, and still ends with the totals', () => {
  const { lines } = summarize([makeResult()], { isCi: false, leftOut: ['the packaging tests'] });
  expect(lines.slice(-2)).toEqual(['Left out: the packaging tests', '2 passed, 0 failed, 0 skipped']);
});

test('the summary gives the reason for a skip', () => {
  const { lines } = summarize([makeResult(explainedSkip)], { isCi: true });
  expect(lines).toContain('skipped live test/a.test.ts > one (it needs root)');
});
