import { expect, onTestFinished, test, vi } from 'vitest';
import { createPasteDetector, sanitizePaste } from '../../../src/ui/keys/terminal-input.ts';

function createDetector() {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const isPaste = createPasteDetector();
  return (ms: number, input: string) => {
    vi.advanceTimersByTime(ms);
    return isPaste(input);
  };
}

test('treats untypable text as a paste, along with input that immediately follows', () => {
  const after = createDetector();
  expect(after(0, 'jjjjjjjj')).toBe(false);
  expect(after(1, 'o'.repeat(4000))).toBe(true);
  expect(after(190, 'oyq')).toBe(true);
  expect(after(190, '')).toBe(true);
  expect(after(210, 'q')).toBe(false);
});

test('detects a paste that arrives in small chunks', () => {
  const after = createDetector();
  const pieces = (text: string) => Array.from({ length: 20 }, () => after(30, text));
  expect(pieces('o y '.repeat(10))).not.toContain(false);
  after(210, '');
  expect(pieces('o y o y ').lastIndexOf(false)).toBe(2);
});

test('does not treat fast typing or key repeat as a paste', () => {
  const after = createDetector();
  expect([...'the quick brown fox jumps over the lazy dog'].map((key) => after(40, key))).not.toContain(true);
  expect(Array.from({ length: 100 }, () => after(5, 'j'))).not.toContain(true);
  expect(after(1000, 'j'.repeat(40))).toBe(false);
});

test.each([
  ['cp-1\r', 'cp-1'],
  ['a\r\nb\tc\n\n', 'a b c'],
  ['\x1b[31mred\x07 \u202ex', '[31mred x'],
  ['x'.repeat(5000), 'x'.repeat(1000)],
])('a prompt receives %j as %j', (text, line) => expect(sanitizePaste(text)).toBe(line));
