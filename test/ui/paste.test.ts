import { expect, onTestFinished, test, vi } from 'vitest';
import { createPasteDetector, sanitizePaste } from '../../src/ui/keys/terminal-input.ts';

function watch() {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const isPaste = createPasteDetector();
  return (ms: number, input: string) => {
    vi.advanceTimersByTime(ms);
    return isPaste(input);
  };
}

test('text that nobody can have typed is a paste, and so is what follows without a pause', () => {
  const after = watch();
  expect(after(0, 'jjjjjjjj')).toBe(false);
  expect(after(1, 'o'.repeat(4000))).toBe(true);
  expect(after(190, 'oyq')).toBe(true);
  expect(after(190, '')).toBe(true);
  expect(after(210, 'q')).toBe(false);
});

test('a paste that comes in small pieces is one too', () => {
  const after = watch();
  const pieces = (text: string) => Array.from({ length: 20 }, () => after(30, text));
  expect(pieces('o y '.repeat(10))).not.toContain(false);
  after(210, '');
  expect(pieces('o y o y ').lastIndexOf(false)).toBe(2);
});

test('keys that are pressed fast, or held down, are no paste', () => {
  const after = watch();
  expect([...'the quick brown fox jumps over the lazy dog'].map((key) => after(40, key))).not.toContain(true);
  expect(Array.from({ length: 100 }, () => after(5, 'j'))).not.toContain(true);
  expect(after(1000, 'j'.repeat(40))).toBe(false);
});

test.each([
  ['cp-1\r', 'cp-1'],
  ['a\r\nb\tc\n\n', 'a b c'],
  ['\x1b[31mred\x07 \u202ex', '[31mred x'],
  ['x'.repeat(5000), 'x'.repeat(1000)],
])('a prompt takes %j as %j', (text, line) => expect(sanitizePaste(text)).toBe(line));
