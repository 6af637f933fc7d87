declare const cleaned: unique symbol;

/** Text that one of the functions below has made safe for a terminal, a log or another program. */
export type PrintableText = string & { readonly [cleaned]: true };

/**
 * Sanitizes external text, such as member names, URLs and errors. Characters that could move the cursor, or reorder,
 * hide or merge with others, are escaped as `\x1b` or `\u202e`. So are line breaks, to keep the text on one line. Clean
 * text is returned unchanged.
 */
export function clean(text: string): PrintableText {
  if (printable.test(text)) return text as PrintableText;
  return text
    .replace(excessMarkPattern, escapeCharacter)
    .normalize('NFC')
    .replace(unsafe, escapeCharacter) as PrintableText;
}

/** Sanitizes each line but keeps the line breaks, so embedded external text must go through `clean` first. */
export function cleanLines(text: string): PrintableText {
  return text.split('\n').map(clean).join('\n') as PrintableText;
}

/** Like `clean`, but replaces non-ASCII characters with `?`, for terminals without a UTF-8 locale. */
export function cleanAscii(text: string): PrintableText {
  return clean(text).replace(/[^\x20-\x7e]/gu, '?') as PrintableText;
}

/** A combining mark after eight others. Normalization sorts each run of marks, which takes quadratic time. */
const excessMarkPattern = /(?<=\p{M}{8})\p{M}/gu;

/** ASCII, and the characters for charts and borders. */
const printable = /^[ -~\u2500-\u25ff\u2800-\u28ff]*$/;

/**
 * Characters that have no cell of their own or affect other cells: controls, formats (bidi, zero width), surrogates,
 * private use, unassigned, line and paragraph separators, combining marks left over by NFC, and unusual spaces. Also
 * those whose width in a sequence varies between terminals: emoji modifiers, flags and conjoining Hangul.
 */
const unsafe =
  /[\p{C}\p{Zl}\p{Zp}\p{M}\p{Emoji_Modifier}\p{Regional_Indicator}\u1100-\u11ff\u115f\u3164\uffa0]|[\u00a0\u1680\u2000-\u200a\u202f\u205f\u3000]/gu;

function escapeCharacter(character: string): string {
  const code = character.codePointAt(0) ?? 0xfffd;
  if (code <= 0xff) return `\\x${code.toString(16).padStart(2, '0')}`;
  if (code <= 0xffff) return `\\u${code.toString(16).padStart(4, '0')}`;
  return `\\u{${code.toString(16)}}`;
}

/** Removes the user, password and query from each URL in the text. */
export function redactUrls<Text extends string>(text: Text): Text {
  return text.replace(/(:\/\/)[^\s/"'?#]*@/g, '$1').replace(urlPattern, redactQuery) as Text;
}

/** Matches whole URLs, so no character is scanned twice. A greedy loop can overflow V8's stack on megabytes of text. */
const urlPattern = /\bhttps?:\/\/[^\s"'<>]+?(?=[\s"'<>]|$)/g;

/** Keeps trailing punctuation, which belongs to the surrounding sentence. */
function redactQuery(url: string): string {
  const query = url.indexOf('?');
  if (query < 0 || url.startsWith('?...', query)) return url;
  let end = url.length;
  while (end > query + 1 && punctuation.includes(url.charAt(end - 1))) end -= 1;
  return `${url.slice(0, query)}?...${url.slice(end)}`;
}

const punctuation = ',;:).';

/** Returns JSON and a newline. Characters that a terminal could interpret are escaped, which changes no value. */
export function formatJson(value: unknown, indent?: number): PrintableText {
  return cleanJson(`${JSON.stringify(value, null, indent)}\n`);
}

/** Applies the escaping of `formatJson` to a chunk of a streamed document. */
export function cleanJson(chunk: string): PrintableText {
  // Most documents are plain ASCII, which is much faster to test for.
  if (!/[^\n -~]/.test(chunk)) return chunk as PrintableText;
  return chunk.replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Co}]/gu, (character) =>
    character === '\n' ? character : escapeCodeUnits(character),
  ) as PrintableText;
}

export const joinPrintable = (texts: readonly PrintableText[]): PrintableText => texts.join('') as PrintableText;

function escapeCodeUnits(character: string): string {
  const escapeUnit = (unit: string) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;
  return character.split('').map(escapeUnit).join('');
}
