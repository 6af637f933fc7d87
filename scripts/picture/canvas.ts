import { terminalThemes } from '../../lab/terminal/colors.ts';
import type { Cell } from '../../lab/terminal/terminal.ts';
import { escapeXml } from './escape-xml.ts';
import { cell } from './mark.ts';
import { pathStyle } from './paths.ts';

/** The cells of a terminal, row by row. */
export type Screen = readonly (readonly Cell[])[];

export type Appearance = { readonly title: string; readonly theme: keyof typeof terminalThemes };

export const padding = 14;

export const getCanvasWidth = (screen: Screen): number => (screen[0]?.length ?? 0) * cell.width + 2 * padding;

/** Wraps `content` in an SVG document that is sized for `screen`. */
export function renderCanvas(
  screen: Screen,
  { title, theme }: Appearance,
  content: readonly string[],
  style = '',
): string {
  const [width, height] = [getCanvasWidth(screen), screen.length * cell.height + 2 * padding];
  const { background, foreground } = terminalThemes[theme];
  const font = "16.6px ui-monospace,'DejaVu Sans Mono',Menlo,Consolas,monospace";
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" width="${width}" height="${height}" fill="${foreground}" role="img">`,
    `<title>${escapeXml(title)}</title>`,
    `<style>text{font:${font}}.bold{font-weight:bold}${pathStyle}${style}</style>`,
    `<rect width="${width}" height="${height}" rx="8" fill="${background}"/>`,
    ...content,
    '</svg>',
    '',
  ].join('\n');
}
