import { oneColumnEach } from '../../text/width.ts';
import { restyle, type Style, styleOfBlank } from './style.ts';

/** A line as the terminal has it: characters of one column each, and the style that each shows. Blanks at its end are left out. */
export type Cells = { readonly text: string; readonly styles: readonly Style[] };

const space = 32;
const introducer = '\u001b';
const sequence = new RegExp(`${introducer}\\[((?:\\d+(?:;\\d+)*)?)m`);

/** Takes a line apart; undefined when it has other characters, or styles that are not known here. */
export function cellsOf(line: string): Cells | undefined {
  // The pieces are texts, with the parameters of a sequence between each two.
  const pieces = line.split(sequence);
  let text = '';
  for (let index = 0; index < pieces.length; index += 2) text += pieces[index];
  if (!oneColumnEach(text)) return undefined;
  const styles = new Array<Style>(text.length);
  let style: Style | undefined = '';
  let at = 0;
  let length = 0;
  for (let index = 0; index < pieces.length; index += 2) {
    if (index > 0) style = restyle(style, pieces[index - 1] ?? '');
    if (style === undefined) return undefined;
    const blank = styleOfBlank(style);
    for (const end = at + (pieces[index]?.length ?? 0); at < end; at += 1) {
      const own = text.charCodeAt(at) === space ? blank : style;
      styles[at] = own;
      if (own !== '' || text.charCodeAt(at) !== space) length = at + 1;
    }
  }
  styles.length = length;
  return { text: text.slice(0, length), styles };
}

/** Whether two cells look the same. Past its end a line is blank. */
export function sameCell(one: Cells, at: number, other: Cells, otherAt: number): boolean {
  const code = at < one.text.length ? one.text.charCodeAt(at) : space;
  const otherCode = otherAt < other.text.length ? other.text.charCodeAt(otherAt) : space;
  return code === otherCode && (one.styles[at] ?? '') === (other.styles[otherAt] ?? '');
}
