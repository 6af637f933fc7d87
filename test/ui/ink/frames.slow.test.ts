import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { bundleInk } from './bundled-ink.ts';
import { openInk, type Size } from './ink-terminal.ts';

type Cell = readonly [style: string, character: string];
type Line = readonly Cell[];
/** How a line changes in the next frame. `moves` models a scrolling chart. */
type Change = 'stays' | { readonly moves: Cell } | { readonly becomes: Line };
type Step = { readonly size: Size | 'stays'; readonly missingRows: number; readonly changes: readonly Change[] };

const ink = await bundleInk();

const styles: Readonly<Record<string, (text: string) => string>> = {
  plain: (text) => text,
  bold: (text) => `\u001b[1m${text}\u001b[22m`,
  dim: (text) => `\u001b[2m${text}\u001b[22m`,
  inverse: (text) => `\u001b[7m${text}\u001b[27m`,
  green: (text) => `\u001b[32m${text}\u001b[39m`,
  grey: (text) => `\u001b[38;5;245m${text}\u001b[39m`,
  warning: (text) => `\u001b[1m\u001b[38;5;215m${text}\u001b[39m\u001b[22m`,
  badge: (text) => `\u001b[1m\u001b[38;5;16m\u001b[48;5;78m${text}\u001b[49m\u001b[39m\u001b[22m`,
  underlined: (text) => `\u001b[4m${text}\u001b[24m`,
};
const usual = fc.constantFrom(...' ab12●▲■┈·▁▅█⠁⣀⣿');
const unusual = fc.constantFrom('漢', 'e\u0301', '✅');
const character = fc.oneof({ weight: 60, arbitrary: usual }, { weight: 1, arbitrary: unusual });
const cell = fc.tuple(fc.constantFrom(...Object.keys(styles)), character);
/** A run of adjacent cells with the same style. */
const span = fc
  .tuple(fc.constantFrom(...Object.keys(styles)), fc.array(character, { minLength: 1, maxLength: 25 }))
  .map(([style, characters]): Line => characters.map((one) => [style, one]));
const line = fc.array(span, { maxLength: 4 }).map((spans) => spans.flat());
const change: fc.Arbitrary<Change> = fc.oneof(
  fc.constant('stays' as const),
  cell.map((moves) => ({ moves })),
  line.map((becomes) => ({ becomes })),
);
const size = fc.tuple(fc.integer({ min: 5, max: 40 }), fc.integer({ min: 2, max: 6 }));
const step: fc.Arbitrary<Step> = fc.record({
  size: fc.oneof({ weight: 5, arbitrary: fc.constant('stays' as const) }, { weight: 1, arbitrary: size }),
  missingRows: fc.oneof({ weight: 5, arbitrary: fc.constant(0) }, { weight: 1, arbitrary: fc.nat(2) }),
  changes: fc.array(change, { minLength: 6, maxLength: 6 }),
});

function applyChange(before: Line, change: Change | undefined): Line {
  if (change === undefined || change === 'stays') return before;
  return 'becomes' in change ? change.becomes : [...before.slice(1), change.moves];
}

const paintCells = (cells: Line) => cells.map(([style, text]) => styles[style]?.(text) ?? text).join('');

test('after any frame sequence, the terminal matches a fresh render of the last frame', async () => {
  await fc.assert(
    fc.property(size, fc.array(step, { minLength: 2, maxLength: 6 }), async (firstSize, steps) => {
      const terminal = openInk(ink, firstSize);
      let lastSize: Size = firstSize;
      let lines: readonly Line[] = Array.from({ length: 6 }, () => []);
      let frame: readonly string[] = [];
      for (const { size, missingRows, changes } of steps) {
        if (size !== 'stays') {
          lastSize = size;
          await terminal.resize(size);
        }
        lines = lines.map((cells, row) => applyChange(cells, changes[row]));
        frame = lines.slice(0, Math.max(1, lastSize[1] - missingRows)).map(paintCells);
        await terminal.draw(frame);
      }
      const anew = openInk(ink, lastSize);
      await anew.draw(frame);
      expect(await terminal.close()).toEqual(await anew.close());
    }),
    { numRuns: 200 },
  );
});
