import { getOrCreate } from '../../model/basics/get-or-create.ts';

/** What a terminal draws a character in: the SGR parameters that set it, '' for the terminal's own. Equal styles are equal texts. */
export type Style = string;

/** The parts of a style: what sets each, and what ends it. */
const parts = [
  { set: /^1$/, end: '22' },
  { set: /^2$/, end: '22' },
  { set: /^7$/, end: '27' },
  { set: /^(3[0-7]|9[0-7]|38;5;\d+)$/, end: '39' },
  { set: /^(4[0-7]|10[0-7]|48;5;\d+)$/, end: '49' },
];
const codes = /[34]8;5;\d+|\d+/g;

/** A screen has some twenty styles, and as many sequences between them. */
const known = new Map<string, Style | undefined>();

/** The style after an SGR sequence with these parameters; undefined when it sets more than 256 colours, bold, dim and inverse. */
export function restyle(style: Style, parameters: string): Style | undefined {
  const change = `${style} ${parameters}`;
  if (!known.has(change)) known.set(change, changed(style, parameters));
  return known.get(change);
}

function changed(style: Style, parameters: string): Style | undefined {
  let set: readonly string[] = style.match(codes) ?? [];
  for (const code of parameters.match(codes) ?? ['0']) {
    const setBy = parts.find((part) => part.set.test(code));
    const ended = code === '0' ? parts : parts.filter((part) => part === setBy || part.end === code);
    if (ended.length === 0) return undefined;
    set = set.filter((one) => !ended.some((part) => part.set.test(one)));
    if (setBy) set = [...set, code];
  }
  return set.toSorted().join(';');
}

/** What is seen of a style where there is no character: nothing, unless it fills the cell. */
export function styleOfBlank(style: Style): Style {
  return getOrCreate(blanks, style, () => (style.match(codes)?.some((code) => fills.test(code)) ? style : ''));
}

const blanks = new Map<Style, Style>();

/** Inverse, and every background. */
const fills = /^(7|4|10)/;
