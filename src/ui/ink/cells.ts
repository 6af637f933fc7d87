import { isSingleWidth } from '../../text/width.ts';

/** A terminal line as single-width characters with a style each, without trailing blanks. */
export type Cells = { readonly text: string; readonly styles: readonly CellStyle[] };

const space = 32;
const esc = '\u001b';
const sgrSequence = new RegExp(`${esc}\\[((?:\\d+(?:;\\d+)*)?)m`);

/** Returns undefined if the line has a character that is not single-width, or an unsupported style. */
export function parseCells(line: string): Cells | undefined {
  // Even indexes hold text, and odd indexes hold the parameters of an SGR sequence.
  const pieces = line.split(sgrSequence);
  let text = '';
  for (let index = 0; index < pieces.length; index += 2) text += pieces[index];
  if (!isSingleWidth(text)) return undefined;
  const styles = new Array<CellStyle>(text.length);
  let style: CellStyle | undefined = '';
  let column = 0;
  let length = 0;
  for (let index = 0; index < pieces.length; index += 2) {
    if (index > 0) style = restyle(style, pieces[index - 1] ?? '');
    if (style === undefined) return undefined;
    const blank = getBlankStyle(style);
    for (const end = column + (pieces[index]?.length ?? 0); column < end; column += 1) {
      const cellStyle = text.charCodeAt(column) === space ? blank : style;
      styles[column] = cellStyle;
      if (cellStyle !== '' || text.charCodeAt(column) !== space) length = column + 1;
    }
  }
  styles.length = length;
  return { text: text.slice(0, length), styles };
}

/** Cells past the end of a line count as blank. */
export function isSameCell(line: Cells, column: number, other: Cells, otherColumn: number): boolean {
  const code = column < line.text.length ? line.text.charCodeAt(column) : space;
  const otherCode = otherColumn < other.text.length ? other.text.charCodeAt(otherColumn) : space;
  return code === otherCode && (line.styles[column] ?? '') === (other.styles[otherColumn] ?? '');
}

/** Sorted SGR parameters, so that equal styles are equal strings. The default style is ''. */
export type CellStyle = string;

/** The SGR codes that set and reset bold, dim, inverse, foreground and background. */
const attributes = [
  { set: /^1$/, reset: '22' },
  { set: /^2$/, reset: '22' },
  { set: /^7$/, reset: '27' },
  { set: /^(3[0-7]|9[0-7]|38;5;\d+)$/, reset: '39' },
  { set: /^(4[0-7]|10[0-7]|48;5;\d+)$/, reset: '49' },
];
const codes = /[34]8;5;\d+|\d+/g;

/** Needs no eviction, because a screen has only about twenty styles and as many transitions. */
const transitionCache = new Map<string, CellStyle | undefined>();

/** Applies an SGR sequence. Returns undefined for anything but 256 colors, bold, dim and inverse. */
function restyle(style: CellStyle, parameters: string): CellStyle | undefined {
  const change = `${style} ${parameters}`;
  if (!transitionCache.has(change)) transitionCache.set(change, applySgr(style, parameters));
  return transitionCache.get(change);
}

function applySgr(style: CellStyle, parameters: string): CellStyle | undefined {
  let active: readonly string[] = style.match(codes) ?? [];
  for (const code of parameters.match(codes) ?? ['0']) {
    const setBy = attributes.find((attribute) => attribute.set.test(code));
    const ended =
      code === '0' ? attributes : attributes.filter((attribute) => attribute === setBy || attribute.reset === code);
    if (ended.length === 0) return undefined;
    active = active.filter((activeCode) => !ended.some((attribute) => attribute.set.test(activeCode)));
    if (setBy) active = [...active, code];
  }
  return active.toSorted().join(';');
}

/** A style is invisible on a blank unless it fills the cell. */
export function getBlankStyle(style: CellStyle): CellStyle {
  return blankStyleCache.getOrInsertComputed(style, () =>
    style.match(codes)?.some((code) => fillingCodes.test(code)) ? style : '',
  );
}

const blankStyleCache = new Map<CellStyle, CellStyle>();

/** Inverse, and every background. */
const fillingCodes = /^(7|4|10)/;
