import { clean } from '../../text/clean.ts';

/** A piece of HTML or SVG in which all text is escaped. */
export type Markup = { readonly markup: string };

type TemplateValue = string | number | Markup | readonly Markup[] | undefined;

/** A template tag that sanitizes and escapes strings, and rounds numbers as coordinates. */
export const html = (literals: TemplateStringsArray, ...values: readonly TemplateValue[]): Markup => ({
  markup: literals.map((text, i) => text + serialize(values[i])).join(''),
});

function serialize(value: TemplateValue = ''): string {
  if (typeof value === 'number') return `${Number(value.toFixed(2))}`;
  if (typeof value === 'string')
    return clean(value).replace(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`);
  return 'markup' in value ? value.markup : value.map(serialize).join('');
}
