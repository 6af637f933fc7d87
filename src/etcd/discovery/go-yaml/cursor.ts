/** A position in a YAML text whose line breaks are all `\n`. */
export type YamlCursor = { readonly text: string; offset: number };

/** The message never quotes the text, which can hold secrets. */
export class YamlSyntaxError extends Error {
  readonly line: number;

  constructor({ text, offset }: YamlCursor, message: string, at = offset) {
    super(message);
    this.line = text.slice(0, at).split('\n').length;
  }
}

/** `pattern` must be sticky. */
export function isAtPattern(cursor: YamlCursor, pattern: RegExp): boolean {
  pattern.lastIndex = cursor.offset;
  return pattern.test(cursor.text);
}

/** Advances past a sticky pattern and returns the match, if there is one. */
export function takePattern(cursor: YamlCursor, pattern: RegExp): string | undefined {
  const start = cursor.offset;
  if (!isAtPattern(cursor, pattern)) return undefined;
  cursor.offset = pattern.lastIndex;
  return cursor.text.slice(start, cursor.offset);
}

/** Returns the text between the start of the line and the cursor. Its length is the column. */
export const getLinePrefix = ({ text, offset }: YamlCursor): string =>
  text.slice(text.lastIndexOf('\n', offset - 1) + 1, offset);

export const isAtDocumentEnd = (cursor: YamlCursor): boolean =>
  isAtPattern(cursor, /$|(?<![^\n])(?:---|\.\.\.|%YAML|%TAG)(?![^ \t\n])/y);
