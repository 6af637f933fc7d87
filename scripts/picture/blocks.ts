import { box, cell, type Mark } from './mark.ts';

type Shape = readonly [character: string, marks: readonly Mark[]];

const { width, height } = cell;
const [column, row] = [width / 8, height / 8];
const fullCell = { kind: 'box', x: 0, y: 0, width, height } as const;

/** The quadrants of a cell, in the bit order used below. */
const quadrants = [
  box(width / 2, height / 2, width / 2, height / 2),
  box(0, height / 2, width / 2, height / 2),
  box(width / 2, 0, width / 2, height / 2),
  box(0, 0, width / 2, height / 2),
];

/** The block elements, U+2580 to U+259F. */
export const blocks: readonly Shape[] = [
  ...[...'▁▂▃▄▅▆▇█'].map(
    (character, index): Shape => [character, [box(0, height - row * (index + 1), width, row * (index + 1))]],
  ),
  ...[...'▏▎▍▌▋▊▉'].map((character, index): Shape => [character, [box(0, 0, column * (index + 1), height)]]),
  ...[...'░▒▓'].map((character, index): Shape => [character, [{ ...fullCell, opacity: (index + 1) / 4 }]]),
  ['▀', [box(0, 0, width, height / 2)]],
  ['▐', [box(width / 2, 0, width / 2, height)]],
  ['▔', [box(0, 0, width, row)]],
  ['▕', [box(width - column, 0, column, height)]],
  // A character's index is its quadrant bit mask. Spaces skip the empty mask and the half blocks defined above.
  ...[...' ▗▖ ▝ ▞▟▘▚ ▙ ▜▛'].flatMap((character, bits): Shape[] =>
    character === ' ' ? [] : [[character, quadrants.filter((_, bit) => (bits >> bit) & 1)]],
  ),
];
