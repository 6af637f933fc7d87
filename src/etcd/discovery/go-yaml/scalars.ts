import {
  getLinePrefix,
  isAtDocumentEnd,
  isAtPattern,
  takePattern,
  type YamlCursor,
  YamlSyntaxError,
} from './cursor.ts';

/** The indentation of the enclosing block, or `flow` inside brackets, where indentation does not matter. */
export type YamlContext = number | 'flow';

const plainStops = { block: /:(?![^ \t\n])|[ \t]#|\n|$/g, flow: /:(?![^ \t\n])|[ \t]#|[\n,?[\]{}]|$/g };

/** Reads an unquoted scalar, which can be empty or continue on further lines. */
export function readPlainScalar(cursor: YamlCursor, context: YamlContext): string {
  const stop = context === 'flow' ? plainStops.flow : plainStops.block;
  const ahead = { ...cursor };
  let value = '';
  for (let gap = ''; ;) {
    stop.lastIndex = ahead.offset;
    const line = cursor.text.slice(ahead.offset, stop.exec(cursor.text)?.index).replace(/(?<![ \t])[ \t]+$/, '');
    if (line === '') return value;
    value += foldWhitespace(gap) + line;
    ahead.offset += line.length;
    cursor.offset = ahead.offset;
    gap = takePattern(ahead, /[ \t\n]*/y) ?? '';
    if (isAtDocumentEnd(ahead) || isAtPattern(ahead, /#/y)) return value;
    if (context !== 'flow' && getLinePrefix(ahead).search(/[^ ]|$/) <= context) return value;
  }
}

/** Reads a single- or double-quoted scalar. Its lines can have any indentation. */
export function readQuotedScalar(cursor: YamlCursor): string {
  const start = cursor.offset;
  const quote = takePattern(cursor, /['"]/y);
  const pieces = quote === '"' ? /[ \t\n]+|["\\]|[^ \t\n"\\]+/y : /[ \t\n]+|''?|[^ \t\n']+/y;
  for (let value = ''; ;) {
    const piece = takePattern(cursor, pieces);
    if (piece === undefined) throw new YamlSyntaxError(cursor, 'a quote is not closed', start);
    if (piece === quote) return value;
    if (quote === '"' && piece === '\\') value += readEscape(cursor);
    else value += quote === "'" && piece === "''" ? "'" : foldWhitespace(piece);
  }
}

/** Reads a `|` or `>` scalar. */
export function readBlockScalar(cursor: YamlCursor, parentIndent: number): string {
  const header = takePattern(cursor, /[|>](?:[1-9][+-]?|[+-][1-9]?)?/y) ?? '';
  if (takePattern(cursor, /[ \t]*(?:#.*)?(?:\n|$)/y) === undefined)
    throw new YamlSyntaxError(cursor, 'unexpected text after "|" or ">"');
  const width = Number(/\d/.exec(header)?.[0] ?? 0);
  const leading = (takePattern({ ...cursor }, /[ \n]*/y) ?? '').split('\n');
  const base = Math.max(parentIndent, 0);
  const indent = width > 0 ? base + width : leading.reduce((max, { length }) => Math.max(max, length), base + 1);
  const linePattern = new RegExp(` {${indent}}.+\\n?| *\\n`, 'y');
  let text = '';
  for (let line = takePattern(cursor, linePattern); line; line = takePattern(cursor, linePattern))
    text += line.slice(indent) || '\n';
  // Line breaks next to a more indented line are not folded.
  if (header.startsWith('>'))
    text = text.replace(/^([^ \t\n].*)\n(\n*)(?=[^ \t\n])/gm, (_, line, blanks) => line + (blanks || ' '));
  if (header.includes('+')) return text;
  return text.replace(/(?<!\n)\n+$/, (_, at) => (header.includes('-') || at === 0 ? '' : '\n'));
}

/** Gives an unquoted scalar its YAML 1.1 type. Timestamps and base 60 numbers stay strings, as in Go. */
export function resolveYamlScalar(text: string): string | number | boolean | null {
  if (/^(?:|~|[nN]ull|NULL)$/.test(text)) return null;
  if (/^(?:[yY]|[yY]es|YES|[tT]rue|TRUE|[oO]n|ON)$/.test(text)) return true;
  if (/^(?:[nN]o?|NO|[fF]alse|FALSE|[oO]ff|OFF)$/.test(text)) return false;
  if (!/^[-+.\d]/.test(text)) return text;
  const digits = text.replace(/^[-+]|_/g, '').replace(/^0(?=[0-7]+$)/, '0o');
  const number = /^[.\d]\S*$/.test(digits) ? Number(digits) : Number.NaN;
  if (!Number.isFinite(number)) return text;
  return text.startsWith('-') ? -number : number;
}

/** One line break becomes a space, and each further one is kept. */
function foldWhitespace(text: string): string {
  const breaks = text.split('\n').length - 1;
  return breaks === 0 ? text : '\n'.repeat(breaks - 1) || ' ';
}

const escapeLetters = '0abtnvfreN_LP \t"\'/\\';
const escapeValues = '\0\x07\b\t\n\v\f\r\x1b\x85\xa0\u2028\u2029 \t"\'/\\';

function readEscape(cursor: YamlCursor): string {
  const gap = takePattern(cursor, /\n[ \t\n]*/y);
  if (gap !== undefined) return gap.slice(1).replace(/[ \t]/g, '');
  const hex = takePattern(cursor, /x\p{AHex}{2}|u\p{AHex}{4}|U00(?:0\p{AHex}|10)\p{AHex}{4}/uy);
  if (hex !== undefined) return String.fromCodePoint(Number.parseInt(hex.slice(1), 16));
  const value = escapeValues[escapeLetters.indexOf(takePattern(cursor, /./y) ?? '\n')];
  if (value === undefined) throw new YamlSyntaxError(cursor, 'invalid escape sequence');
  return value;
}
