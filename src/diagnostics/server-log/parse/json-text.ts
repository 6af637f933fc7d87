/** An object of JSON, or a row of a table by the names of its columns. */
export type LogObject = Readonly<Record<string, unknown>>;

/** What a text of JSON says; undefined when it is none. */
export function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** Whether it has keys, unlike a list. */
export const isObject = (value: unknown): value is LogObject =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** How far a text of JSON has come. */
export type Nesting = { depth: number; isInString: boolean; isEscaped: boolean };

/** Before the first character. */
export const noNesting = (): Nesting => ({ depth: 0, isInString: false, isEscaped: false });

/** Goes on to the next bracket or comma outside of strings, and returns its place; -1 at the end of the text. */
export function nextMark(text: string, from: number, nesting: Nesting): number {
  let { isInString, isEscaped } = nesting;
  let found = -1;
  for (let at = from; at < text.length && found < 0; at++) {
    const code = text.charCodeAt(at);
    if (isEscaped) isEscaped = false;
    else if (code === quote) isInString = !isInString;
    else if (isInString) isEscaped = code === backslash;
    else if (code === comma) found = at;
    else if (code === 0x7b || code === 0x5b || code === 0x7d || code === 0x5d) {
      nesting.depth += code === 0x7b || code === 0x5b ? 1 : -1;
      found = at;
    }
  }
  nesting.isInString = isInString;
  nesting.isEscaped = isEscaped;
  return found;
}

const [quote, comma, backslash] = [0x22, 0x2c, 0x5c];

/** What can be read of the object with which a text begins. */
type FoundObject = {
  readonly object: LogObject;
  /** What follows it; undefined when it has no end. */
  readonly rest?: string | undefined;
  /** The key and the beginning of the string in which it is cut off. */
  readonly open?: readonly [key: string, text: string] | undefined;
};

/** The object with which a text begins. Of one that is cut off, the values that are whole: a number may have had more digits. */
export function objectAt(text: string): FoundObject | undefined {
  const whole = text.endsWith('}') ? parsed(text) : undefined;
  if (isObject(whole)) return { object: whole, rest: '' };
  const nesting = noNesting();
  let lastComma = 0;
  for (let at = nextMark(text, 0, nesting); at >= 0; at = nextMark(text, at + 1, nesting)) {
    if (nesting.depth === 1 && text[at] === ',') lastComma = at;
    if (nesting.depth > 0) continue;
    const object = parsed(text.slice(0, at + 1));
    return isObject(object) ? { object, rest: text.slice(at + 1) } : undefined;
  }
  const object = lastComma === 0 ? {} : parsed(`${text.slice(0, lastComma)}}`);
  if (!isObject(object)) return undefined;
  const [head, key] = /^\s*"([^"\\]{1,99})"\s*:\s*(?=")/.exec(text.slice(lastComma + 1)) ?? [];
  if (head === undefined || key === undefined) return { object };
  const { value, isWhole } = stringAt(text, lastComma + 1 + head.length);
  return isWhole ? { object: { ...object, [key]: value } } : { object, open: [key, value] };
}

/** The string in quotes that begins at this place, as JSON and Go write it, or as much of it as is there. */
export function stringAt(text: string, start: number): { value: string; isWhole: boolean; end: number } {
  let end = start + 1;
  while (end < text.length && text.charCodeAt(end) !== quote) end += text.charCodeAt(end) === backslash ? 2 : 1;
  const inside = text.slice(start + 1, end);
  const value = end < text.length ? parsed(`"${inside}"`) : undefined;
  return { value: typeof value === 'string' ? value : unescaped(inside), isWhole: end < text.length, end: end + 1 };
}

const unescaped = (text: string): string =>
  text.replace(/\\(?:u([\da-f]{4})|x([\da-f]{2})|(.?))/gi, (_, long?: string, short?: string, sign?: string) => {
    if (sign === undefined) return String.fromCharCode(Number.parseInt(long ?? short ?? '', 16));
    return { n: '\n', t: '\t', r: '' }[sign] ?? sign;
  });
