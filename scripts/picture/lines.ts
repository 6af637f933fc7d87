import { box, cell, type Mark } from './mark.ts';

type Shape = readonly [character: string, marks: readonly Mark[]];

const [centerX, centerY] = [cell.width / 2, cell.height / 2];
/** Thickness of a line's arm: none, light, heavy. */
const thickness = [0, 1.2, 2.4];

/** Arms from the middle of the cell up, right, down and left: 0 for none, 1 for light, 2 for heavy. */
const arms = {
  ...{ '─': '0101', '│': '1010', '┌': '0110', '┐': '0011', '└': '1100', '┘': '1001' },
  ...{ '├': '1110', '┤': '1011', '┬': '0111', '┴': '1101', '┼': '1111' },
  ...{ '╵': '1000', '╶': '0100', '╷': '0010', '╴': '0001', '━': '0202', '┃': '2020', '╺': '0200', '╸': '0002' },
};

/** Rounded corners, with the directions of their arms: 1 for right or down, -1 for left or up. */
const roundedCorners = { '╭': [1, 1], '╮': [-1, 1], '╰': [1, -1], '╯': [-1, -1] } as const;

/** The box-drawing characters that charts and bars are made of. */
export const lines: readonly Shape[] = [
  ...Object.entries(arms).map(
    ([character, weights]): Shape => [character, drawArms([...weights].map((weight) => thickness[+weight] ?? 0))],
  ),
  ...Object.entries(roundedCorners).map(
    ([character, [across, down]]): Shape => [character, [drawRoundedCorner(across, down)]],
  ),
  ['┈', [{ kind: 'quarters', x: 0, y: centerY, width: cell.width }]],
];

/** A line across the whole cell is a single box, so that it can merge with the next cell's. */
function drawArms([up = 0, right = 0, down = 0, left = 0]: readonly number[]): Mark[] {
  const horizontal = Math.max(left, right);
  const vertical = Math.max(up, down);
  const from = left > 0 ? 0 : centerX - vertical / 2;
  const to = right > 0 ? cell.width : centerX + vertical / 2;
  const top = up > 0 ? 0 : centerY - horizontal / 2;
  const bottom = down > 0 ? cell.height : centerY + horizontal / 2;
  return [
    ...(horizontal > 0 ? [box(from, centerY - horizontal / 2, to - from, horizontal)] : []),
    ...(vertical > 0 ? [box(centerX - vertical / 2, top, vertical, bottom - top)] : []),
  ];
}

/** Draws from the middle of the top or bottom edge to the middle of the left or right edge. */
function drawRoundedCorner(across: 1 | -1, down: 1 | -1): Mark {
  const strokeWidth = thickness[1] ?? 0;
  const [inner, outer] = [centerX - strokeWidth / 2, centerX + strokeWidth / 2];
  const isClockwise = across === down;
  const arc = (radius: number, x: number, y: number, clockwise: boolean) =>
    `a${radius} ${radius} 0 0 ${clockwise ? 1 : 0} ${x} ${y}`;
  return {
    kind: 'outline',
    x: centerX - (across * strokeWidth) / 2,
    y: down > 0 ? cell.height : 0,
    path: [
      `v${-down * (centerY - centerX)}`,
      arc(outer, across * outer, -down * outer, isClockwise),
      `v${down * strokeWidth}`,
      arc(inner, -across * inner, down * inner, !isClockwise),
      `v${down * (centerY - centerX)}z`,
    ].join(''),
  };
}
