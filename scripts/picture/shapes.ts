import { blocks } from './blocks.ts';
import { lines } from './lines.ts';
import { box, type Mark } from './mark.ts';

/** Returns the marks for a character that fonts lack or draw inconsistently, or undefined for ordinary text. */
export function findMarks(character: string): readonly Mark[] | undefined {
  const dots = (character.codePointAt(0) ?? 0) - 0x2800;
  return dots >= 0 && dots < 256 ? drawBraille(dots) : shapes.get(character);
}

/** Characters other than braille that are drawn as shapes. */
const shapes: ReadonlyMap<string, readonly Mark[]> = new Map([
  ['●', [{ kind: 'outline', x: 0.5, y: 10, path: 'a4.5 4.5 0 1 0 9 0a4.5 4.5 0 1 0-9 0z' }]],
  ['▲', [{ kind: 'outline', x: 5, y: 5, path: 'l5 9.5h-10z' }]],
  ['■', [box(0.5, 5.5, 9, 9)]],
  ...blocks,
  ...lines,
]);

/** The bits of a braille character: three rows on the left, three on the right, then the fourth row. */
const dotPositions = [0, 1, 2, 0, 1, 2, 3, 3].map((row, bit) => ({ row, right: (bit > 2 && bit < 6) || bit === 7 }));

function drawBraille(dots: number): Mark[] {
  return dotPositions
    .filter((_, bit) => (dots >> bit) & 1)
    .map(({ row, right }) => ({ kind: 'braille', x: right ? 5 : 0, y: row * 5 + 2.5, width: 5 }));
}
