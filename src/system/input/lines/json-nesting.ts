/** The state of an incremental JSON scan. */
export type JsonNesting = { depth: number; isInString: boolean; isEscaped: boolean };

export const createNesting = (): JsonNesting => ({ depth: 0, isInString: false, isEscaped: false });

/** Advances to the next bracket or comma outside a string. Returns its index, or -1 at the end of the text. */
export function findJsonToken(text: string, from: number, nesting: JsonNesting): number {
  let { isInString, isEscaped } = nesting;
  let found = -1;
  for (let index = from; index < text.length && found < 0; index++) {
    const code = text.charCodeAt(index);
    if (isEscaped) isEscaped = false;
    else if (code === quote) isInString = !isInString;
    else if (isInString) isEscaped = code === backslash;
    else if (code === comma) found = index;
    else if (code === 0x7b || code === 0x5b || code === 0x7d || code === 0x5d) {
      nesting.depth += code === 0x7b || code === 0x5b ? 1 : -1;
      found = index;
    }
  }
  nesting.isInString = isInString;
  nesting.isEscaped = isEscaped;
  return found;
}

const [quote, comma, backslash] = [0x22, 0x2c, 0x5c];
