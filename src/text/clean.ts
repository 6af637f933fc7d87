declare const cleaned: unique symbol;

/** A text that a terminal, a log or another program can be given: it went through one of the functions below. */
export type PrintableText = string & { readonly [cleaned]: true };

/**
 * ★ Text from outside (member names, URLs, gRPC and TLS messages, recordings) made fit for a terminal, a log line or a label. Characters
 * that could move the cursor, reorder, hide or merge with others are written out as `\x1b`, `\u202e`...; line breaks too, so that one text
 * stays one line. A text that is clean stays as it is.
 */
export function clean(text: string): PrintableText {
  if (printable.test(text)) return text as PrintableText;
  return text.replace(surplusMark, escapeCharacter).normalize('NFC').replace(unsafe, escapeCharacter) as PrintableText;
}

/** A text of several lines, each of them cleaned. What comes from outside is cleaned before it is put in: its line breaks would stay. */
export function cleanLines(text: string): PrintableText {
  return text.split('\n').map(clean).join('\n') as PrintableText;
}

/** As `clean`, and what is not ASCII becomes `?`: for terminals whose locale is not UTF-8. */
export function cleanAscii(text: string): PrintableText {
  return clean(text).replace(/[^\x20-\x7e]/gu, '?') as PrintableText;
}

/** A combining mark behind eight others: normalizing sorts a run of marks, which takes the square of its length. */
const surplusMark = /(?<=\p{M}{8})\p{M}/gu;

/** ASCII, and what charts and frames are drawn with. */
const printable = /^[ -~\u2500-\u25ff\u2800-\u28ff]*$/;

/**
 * Categories that have no cell of their own or change other cells: controls, formats (bidi, zero width), surrogates, private use,
 * unassigned, line and paragraph separators, combining marks left over by NFC, odd spaces; and characters whose width terminals
 * dispute when they follow another: emoji modifiers, flags, conjoining Hangul.
 */
const unsafe =
  /[\p{C}\p{Zl}\p{Zp}\p{M}\p{Emoji_Modifier}\p{Regional_Indicator}\u1100-\u11ff\u115f\u3164\uffa0]|[\u00a0\u1680\u2000-\u200a\u202f\u205f\u3000]/gu;

function escapeCharacter(character: string): string {
  const code = character.codePointAt(0) ?? 0xfffd;
  if (code <= 0xff) return `\\x${code.toString(16).padStart(2, '0')}`;
  if (code <= 0xffff) return `\\u${code.toString(16).padStart(4, '0')}`;
  return `\\u{${code.toString(16)}}`;
}

/** The text without the user, the password and the query of its URLs. */
export function withoutSecrets<Text extends string>(text: Text): Text {
  return text.replace(/(:\/\/)[^\s/"'?#]*@/g, '$1').replace(urls, withoutQuery) as Text;
}

/** Whole URLs, so that no character is looked at twice. A greedy loop can overflow V8's stack on megabytes of text. */
const urls = /\bhttps?:\/\/[^\s"'<>]+?(?=[\s"'<>]|$)/g;

/** The URL without its query; punctuation behind it belongs to the sentence. */
function withoutQuery(url: string): string {
  const query = url.indexOf('?');
  if (query < 0 || url.startsWith('?...', query)) return url;
  let end = url.length;
  while (end > query + 1 && punctuation.includes(url.charAt(end - 1))) end -= 1;
  return `${url.slice(0, query)}?...${url.slice(end)}`;
}

const punctuation = ',;:).';

/** JSON and a line break. Every character that a terminal could obey is written as an escape; parsers read the same values. */
export function jsonText(value: unknown, indent?: number): PrintableText {
  return cleanJson(`${JSON.stringify(value, null, indent)}\n`);
}

/** The same for a piece of a JSON document that is printed as it grows. */
export function cleanJson(piece: string): PrintableText {
  return piece.replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Co}]/gu, (character) =>
    character === '\n' ? character : escapeUnits(character),
  ) as PrintableText;
}

/** Printable texts, one after the other. */
export const joined = (texts: readonly PrintableText[]): PrintableText => texts.join('') as PrintableText;

function escapeUnits(character: string): string {
  return Array.from(
    { length: character.length },
    (_, unit) => `\\u${character.charCodeAt(unit).toString(16).padStart(4, '0')}`,
  ).join('');
}
