import { eastAsianWidth } from 'get-east-asian-width';

/** Returns the number of terminal columns that sanitized text occupies. */
export function measureWidth(text: string): number {
  if (isSingleWidth(text)) return text.length;
  let columns = 0;
  for (const character of text) columns += measureCharacter(character.codePointAt(0) ?? 0);
  return columns;
}

const singleWidthPattern =
  /^[ -~\u00a1-\u00ac\u00ae-\u02ff\u2010-\u2027\u2030-\u205e\u2190-\u22ff\u2500-\u25fc\u2800-\u28ff]*$/;

/** Whether every character takes one column in any context: Latin, dashes, arrows, lines, blocks, symbols, braille. */
export function isSingleWidth(text: string): boolean {
  return singleWidthPattern.test(text);
}

/** Truncates or pads text to exactly `columns`. `ellipsis` marks truncated text: `~` for ASCII, `…`, or '' for none. */
export function fitText(text: string, columns: number, align: 'left' | 'right' = 'left', ellipsis = '~'): string {
  if (columns <= 0) return '';
  const used = measureWidth(text);
  if (used === columns) return text;
  if (used > columns) return truncate(text, columns, ellipsis);
  const padding = ' '.repeat(columns - used);
  return align === 'left' ? text + padding : padding + text;
}

function truncate(text: string, columns: number, ellipsis: string): string {
  const available = columns - measureWidth(ellipsis);
  if (available < 0) return ' '.repeat(columns);
  let kept = '';
  let used = 0;
  for (const character of text) {
    const next = measureCharacter(character.codePointAt(0) ?? 0);
    if (used + next > available) break;
    kept += character;
    used += next;
  }
  return kept + ellipsis + ' '.repeat(available - used);
}

function measureCharacter(code: number): number {
  if (code < 0x7f) return 1;
  if ((code >= 0x2500 && code <= 0x259f) || (code >= 0x2800 && code <= 0x28ff)) return 1;
  return eastAsianWidth(code);
}

/** Unbreakable text. `ending` is appended if the line breaks after it. */
export type TextPiece = { readonly text: string; readonly ending: string };

export const toWordPieces = (text: string): TextPiece[] =>
  text
    .split(/[ \n]+/)
    .filter(Boolean)
    .map((word) => ({ text: word, ending: '' }));

/** Fills lines of at most `columns` cells, including endings. A longer piece gets a line of its own. */
export function fillLines(pieces: readonly TextPiece[], columns: number): TextPiece[] {
  const lines: TextPiece[] = [];
  for (const piece of pieces) {
    const line = lines.at(-1);
    const joined = { text: `${line?.text} ${piece.text}`, ending: piece.ending };
    if (line === undefined || measureWidth(joined.text) + measureWidth(joined.ending) > columns) lines.push(piece);
    else lines[lines.length - 1] = joined;
  }
  return lines;
}

/** Wraps sanitized text at spaces. A word that is longer than a line is not broken. */
export const wrapText = (text: string, columns: number): string[] =>
  fillLines(toWordPieces(text), columns).map((line) => line.text);

/** Each sentence keeps its trailing whitespace. A dot inside a word, as in 3.5.16, does not end a sentence. */
export const splitSentences = (text: string): string[] => text.match(/[^.]+(?:\.(?!\s|$)[^.]*)*\.?\s*/g) ?? [text];
