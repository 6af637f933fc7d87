import type { Frame } from './camera.ts';
import { canvas, type Look, padding, widthOf } from './canvas.ts';
import { grounds } from './colours.ts';
import { cell } from './mark.ts';
import { short } from './paths.ts';
import { rowSvg } from './row-svg.ts';

/**
 * Lays the frames out on a strip that CSS moves one frame at a time. It needs no script, so it plays in an <img>.
 * Identical rows are stored once. If animation is disabled or unsupported, frame `posterIndex` is shown.
 */
export function filmSvg(frames: readonly Frame[], appearance: Look, posterIndex: number): string {
  const [first] = frames;
  if (first === undefined) throw new Error('a film without frames');
  const width = widthOf(first.screen);
  const lines = new Map<string, string>();
  const strip = frames.map(({ screen }, index) => {
    const rows = screen.flatMap((cells, row) => {
      const svg = rowSvg(cells, grounds[appearance.ground]);
      if (svg === '') return [];
      const id = lines.get(svg) ?? `l${lines.size.toString(36)}`;
      lines.set(svg, id);
      return [`<use href="#${id}" y="${row * cell.height}"/>`];
    });
    return `<g transform="translate(${index * width + padding} ${padding})">${rows.join('')}</g>`;
  });
  return canvas(
    first.screen,
    appearance,
    [
      '<defs>',
      ...[...lines].map(([svg, id]) => `<g id="${id}">${svg}</g>`),
      '</defs>',
      `<g class="film" transform="translate(${-posterIndex * width})">`,
      ...strip,
      '</g>',
    ],
    renderAnimationCss(frames, width),
  );
}

function renderAnimationCss(frames: readonly Frame[], width: number): string {
  const total = frames.reduce((sum, { seconds }) => sum + seconds, 0);
  let elapsed = 0;
  const steps = frames.map(({ seconds }, index) => {
    const percent = short((elapsed / total) * 100);
    elapsed += seconds;
    return `${percent}%{transform:translate(${-index * width}px)}`;
  });
  return [
    `.film{animation:film ${short(total)}s step-end infinite}`,
    `@keyframes film{${steps.join('')}}`,
    '@media(prefers-reduced-motion:reduce){.film{animation:none}}',
  ].join('');
}
