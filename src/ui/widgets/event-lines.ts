import { clockTime } from '../../model/basics/clock.ts';
import { width, wrapText } from '../../text/width.ts';
import type { Line, Look, Span } from '../pane.ts';
import type { Entry } from './event-entries.ts';
import { cell, row, signSpan, span } from './row.ts';

/** `14:01:48 ▲ ` before what is said. */
const head = 11;

/** From here on everything has to fit on one line; a narrower list takes a second one. */
const wide = 60;

/** An entry in one line, or in two where the list is narrow: what happened, then how long and how bad. */
export function entryLines(entry: Entry, columns: number, look: Look): Line[] {
  const { at, sign, tone, lasts, worst } = entry;
  const lead: Span[] = [span(`${clockTime(at)} `, 'dim'), signSpan(sign, tone, look)];
  const room = columns - head;
  const texts = textsOf(entry);
  const textTone = tone === 'dim' || sign === 'none' ? 'dim' : 'plain';
  const tails = lasts === '' ? [''] : [[lasts, worst].filter(Boolean).join(', '), lasts];
  for (const tail of tails)
    for (const text of texts) {
      const gap = tail === '' ? 0 : 2;
      if (width(text) + gap + width(tail) > room) continue;
      return [row(columns, [...lead, cell(text, room - width(tail), textTone), span(tail, tone)])];
    }
  const shortest = texts.at(-1) ?? '';
  if (columns < wide && lasts === '') {
    const [first = '', second = '', third] = wrapText(shortest, room);
    const last = third === undefined ? second : `${wrapText(second, room - 1)[0]}~`;
    return (last === '' ? [first] : [first, last]).map((text, index) =>
      row(columns, [...(index === 0 ? lead : [span(' '.repeat(head))]), cell(text, room, textTone)]),
    );
  }
  if (columns >= wide) {
    const tail = lasts === '' ? '' : `  ${lasts}`;
    return [row(columns, [...lead, cell(shortest, Math.max(0, room - width(tail)), textTone), span(tail, tone)])];
  }
  const first = texts.find((text) => width(text) <= room) ?? shortest;
  const [second = lasts] = tails.filter((text) => width(text) <= room);
  return [
    row(columns, [...lead, cell(first, room, textTone)]),
    row(columns, [span(' '.repeat(head)), span(second, tone)]),
  ];
}

/** The same in fewer and fewer words. */
function textsOf({ name, text, shorter, cause }: Entry): readonly string[] {
  const said = (words: string) => `${name}${name === '' ? '' : ' '}${words}`;
  return [...(cause === '' ? [] : [`${shorter[0] ?? text} (${cause})`]), text, ...shorter].map(said);
}
