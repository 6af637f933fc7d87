import { type DashKind, dashes, type Mark } from './mark.ts';

/** Collects marks into one SVG path per color and kind. */
export type PathBuilder = {
  /** `left` is the left edge of the mark's cell. Cells must be added from left to right. */
  readonly add: (color: string, left: number, mark: Mark) => void;
  readonly svg: () => string[];
};

type PathKind = 'fill' | DashKind;
/** A run of adjacent boxes or dots. */
type Run = { readonly x: number; width: number };
type Path = {
  readonly color: string;
  readonly kind: PathKind;
  /** Keyed by top edge and height, which all runs of a line share. */
  readonly lines: Map<string, { readonly y: number; readonly height: number; readonly runs: Run[] }>;
  readonly outlines: string[];
};

export function createPathBuilder(): PathBuilder {
  const paths = new Map<string, Path>();
  return {
    add(color, left, mark) {
      const kind: PathKind = mark.kind === 'box' || mark.kind === 'outline' ? 'fill' : mark.kind;
      const path = paths.getOrInsertComputed(`${color} ${kind}`, () => ({
        color,
        kind,
        lines: new Map(),
        outlines: [],
      }));
      const x = left + mark.x;
      if (mark.kind === 'outline') {
        path.outlines.push(`M${formatSvgNumber(x)} ${formatSvgNumber(mark.y)}${mark.path}`);
        return;
      }
      const height = mark.kind === 'box' ? mark.height : 0;
      const { runs } = path.lines.getOrInsertComputed(`${mark.y} ${height}`, () => ({
        y: mark.y,
        height,
        runs: [],
      }));
      const last = runs.at(-1);
      if (last !== undefined && last.x + last.width === x) last.width += mark.width;
      else runs.push({ x, width: mark.width });
    },
    svg: () => [...paths.values()].map(renderPath),
  };
}

/** CSS rules for the path classes. */
export const pathStyle = Object.entries(dashes)
  .map(
    ([kind, { length, gap, height }]) =>
      `.${kind}{fill:none;stroke-width:${height};stroke-dasharray:${length} ${gap};stroke-dashoffset:${-gap / 2}}`,
  )
  .join('');

function renderPath({ color, kind, lines, outlines }: Path): string {
  const steps = [...lines.values()].flatMap(({ y, height, runs }) =>
    runs.map(({ x, width }, index) => {
      const previous = runs[index - 1];
      // The move is relative to the end point of the previous run. A closed box ends where it started.
      const from = previous === undefined ? 0 : previous.x + (kind === 'fill' ? 0 : previous.width);
      const move =
        previous === undefined ? `M${formatSvgNumber(x)} ${formatSvgNumber(y)}` : `m${formatSvgNumber(x - from)} 0`;
      return `${move}h${formatSvgNumber(width)}${kind === 'fill' ? `v${formatSvgNumber(height)}h${formatSvgNumber(-width)}z` : ''}`;
    }),
  );
  const paint = kind === 'fill' ? `fill="${color}"` : `class="${kind}" stroke="${color}"`;
  return `<path ${paint} d="${[...steps, ...outlines].join('')}"/>`;
}

/** Rounds to two decimals and drops the leading zero. */
export function formatSvgNumber(value: number): string {
  return String(Math.round(value * 100) / 100).replace(/^(-?)0\./, '$1.');
}
