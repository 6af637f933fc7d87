import { createNesting, findJsonToken } from '../../system/input/lines/json-nesting.ts';
import { isRecord, tryParseJson } from '../../util/json.ts';

/** A JSON object, or a table row keyed by column name. */
export type LogObject = Readonly<Record<string, unknown>>;

export type LeadingObject = {
  readonly object: LogObject;
  /** The text after the object. Undefined if the object is truncated. */
  readonly rest?: string | undefined;
  /** The key and partial value of the string in which the object is truncated. */
  readonly partial?: readonly [key: string, text: string] | undefined;
};

/** A truncated object keeps only its complete values, because a number could have lost digits. */
export function parseLeadingObject(text: string): LeadingObject | undefined {
  const complete = text.endsWith('}') ? tryParseJson(text) : undefined;
  if (isRecord(complete)) return { object: complete, rest: '' };
  const nesting = createNesting();
  let lastComma = 0;
  for (let index = findJsonToken(text, 0, nesting); index >= 0; index = findJsonToken(text, index + 1, nesting)) {
    if (nesting.depth === 1 && text[index] === ',') lastComma = index;
    if (nesting.depth > 0) continue;
    const object = tryParseJson(text.slice(0, index + 1));
    return isRecord(object) ? { object, rest: text.slice(index + 1) } : undefined;
  }
  const object = lastComma === 0 ? {} : tryParseJson(`${text.slice(0, lastComma)}}`);
  if (!isRecord(object)) return undefined;
  const [head, key] = /^\s*"([^"\\]{1,99})"\s*:\s*(?=")/.exec(text.slice(lastComma + 1)) ?? [];
  if (head === undefined || key === undefined) return { object };
  const { value, isComplete } = parseStringLiteral(text, lastComma + 1 + head.length);
  return isComplete ? { object: { ...object, [key]: value } } : { object, partial: [key, value] };
}

/** Parses the JSON or Go string literal at `start`, even if it is truncated. */
export function parseStringLiteral(text: string, start: number): { value: string; isComplete: boolean; end: number } {
  let end = start + 1;
  while (end < text.length && text.charCodeAt(end) !== quote) end += text.charCodeAt(end) === backslash ? 2 : 1;
  const body = text.slice(start + 1, end);
  const value = end < text.length ? tryParseJson(`"${body}"`) : undefined;
  const isComplete = end < text.length;
  return { value: typeof value === 'string' ? value : decodeEscapes(body), isComplete, end: end + 1 };
}

const [quote, backslash] = [0x22, 0x5c];

const decodeEscapes = (text: string): string =>
  text.replace(/\\(?:u([\da-f]{4})|x([\da-f]{2})|(.?))/gi, (_, unicode?: string, hex?: string, char?: string) => {
    if (char === undefined) return String.fromCharCode(Number.parseInt(unicode ?? hex ?? '', 16));
    return { n: '\n', t: '\t', r: '' }[char] ?? char;
  });
