import { clean } from '../../text/clean.ts';

/** A piece of HTML or SVG in which all text is escaped. */
export type Markup = { readonly markup: string };

type Part = string | number | Markup | readonly Markup[] | undefined;

/** A template of HTML. Each string that is put in is cleaned and escaped; a number is a coordinate. */
export const html = (fixed: TemplateStringsArray, ...parts: readonly Part[]): Markup => ({
  markup: fixed.map((text, at) => text + written(parts[at])).join(''),
});

function written(part: Part = ''): string {
  if (typeof part === 'number') return `${Number(part.toFixed(1))}`;
  if (typeof part === 'string') return clean(part).replace(/[&<>"']/g, (sign) => `&#${sign.charCodeAt(0)};`);
  return 'markup' in part ? part.markup : part.map(written).join('');
}
