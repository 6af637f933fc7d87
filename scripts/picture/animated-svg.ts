import { terminalThemes } from '../../lab/terminal/colors.ts';
import { type Appearance, getCanvasWidth, padding, renderCanvas, type Screen } from './canvas.ts';
import { cell } from './mark.ts';
import { formatSvgNumber } from './paths.ts';
import { renderRowSvg } from './row-svg.ts';

/** `seconds` is how long the animation shows the frame. */
export type Frame = { readonly screen: Screen; readonly seconds: number };

/**
 * Lays the frames out on a strip that CSS moves one frame at a time. It needs no script, so it plays in an <img>.
 * Identical rows are stored once. If animation is disabled or unsupported, frame `posterIndex` is shown.
 */
export function renderAnimatedSvg(frames: readonly Frame[], appearance: Appearance, posterIndex: number): string {
  const [first] = frames;
  if (first === undefined) throw new Error('a film without frames');
  const width = getCanvasWidth(first.screen);
  const lines = new Map<string, string>();
  const strip = frames.map(({ screen }, index) => {
    const rows = screen.flatMap((cells, row) => {
      const svg = renderRowSvg(cells, terminalThemes[appearance.theme]);
      if (svg === '') return [];
      const id = lines.get(svg) ?? `l${lines.size.toString(36)}`;
      lines.set(svg, id);
      return [`<use href="#${id}" y="${row * cell.height}"/>`];
    });
    return `<g transform="translate(${index * width + padding} ${padding})">${rows.join('')}</g>`;
  });
  return renderCanvas(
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
    const percent = formatSvgNumber((elapsed / total) * 100);
    elapsed += seconds;
    return `${percent}%{transform:translate(${-index * width}px)}`;
  });
  return [
    `.film{animation:film ${formatSvgNumber(total)}s step-end infinite}`,
    `@keyframes film{${steps.join('')}}`,
    '@media(prefers-reduced-motion:reduce){.film{animation:none}}',
  ].join('');
}
