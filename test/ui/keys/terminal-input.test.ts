import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { createInputFilter } from '../../../src/ui/keys/terminal-input.ts';

function feed(...chunks: readonly string[]) {
  const events: string[] = [];
  const filter = createInputFilter({
    onBackground: (background) => events.push(background),
    onKey: (key) => events.push(key),
    onQueryDone: () => events.push('done'),
  });
  return { passed: chunks.map(filter).join(''), events };
}

test.each([
  ['rgb:ffff/ffff/ffff\x07', ['light']],
  ['rgb:fdfd/f6f6/e3e3\x1b\\', ['light']],
  ['rgb:f/f/f\x07', ['light']],
  ['rgba:ee/ee/ee/ff\x07', ['light']],
  ['rgb:0000/2b2b/3636\x1b\\', ['dark']],
  ['rgb:0/0/f\x07', ['dark']],
  ['white\x07', []],
])('the reply %j is removed from the input and means %j', (color, events) => {
  expect(feed(`j\x1b]11;${color}k`)).toEqual({ passed: 'jk', events });
});

test('a reply is found wherever it is split after its first two bytes', async () => {
  const reply = '\x1b]11;rgb:ffff/ffff/ffff\x1b\\';
  await fc.assert(
    fc.property(fc.uniqueArray(fc.integer({ min: 2, max: reply.length })), (cuts) => {
      const ends = [...cuts.toSorted((a, b) => a - b), reply.length];
      const chunks = ends.map((end, index) => reply.slice(ends[index - 1] ?? 0, end));
      expect(feed('a', ...chunks, 'q')).toEqual({ passed: 'aq', events: ['light'] });
    }),
  );
});

test('other input passes unchanged, and Esc is not held back', async () => {
  expect(feed('\x1b').passed).toBe('\x1b');
  expect(feed('\x1b]', 'q').passed).toBe('\x1b]q');
  await fc.assert(
    fc.property(fc.array(fc.string()), (chunks) => void expect(feed(...chunks).passed).toBe(chunks.join(''))),
  );
});

test('the device attributes end the query', () => {
  expect(feed('\x1b[?62;22c').events).toEqual(['done']);
});

test('F1 and F10 are keys, except inside a paste', () => {
  expect(feed('\x1bOP', '\x1b[21~')).toEqual({ passed: '', events: ['f1', 'f10'] });
  expect(feed('\x1b[200~\x1b[21~\x1b[201~').events).toEqual([]);
});
