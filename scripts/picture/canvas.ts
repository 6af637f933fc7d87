import type { Cell } from '../../test/terminal/terminal.ts';
import { xmlText } from '../xml-text.ts';
import { grounds } from './colours.ts';
import { cell } from './mark.ts';
import { pathStyle } from './paths.ts';

/** The cells of a terminal, row by row. */
export type Screen = readonly (readonly Cell[])[];

export type Look = { readonly title: string; readonly ground: keyof typeof grounds };

export const padding = 14;

export const widthOf = (screen: Screen): number => (screen[0]?.length ?? 0) * cell.width + 2 * padding;

/** Wraps `content` in an SVG document that is sized for `screen`. */
export function canvas(screen: Screen, { title, ground }: Look, content: readonly string[], style = ''): string {
  const [width, height] = [widthOf(screen), screen.length * cell.height + 2 * padding];
  const { background, foreground } = grounds[ground];
  const font = "16.6px ui-monospace,'DejaVu Sans Mono',Menlo,Consolas,monospace";
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" width="${width}" height="${height}" fill="${foreground}" role="img">`,
    `<title>${xmlText(title)}</title>`,
    `<style>text{font:${font}}.bold{font-weight:bold}${pathStyle}${style}</style>`,
    `<rect width="${width}" height="${height}" rx="8" fill="${background}"/>`,
    ...content,
    '</svg>',
    '',
  ].join('\n');
}
