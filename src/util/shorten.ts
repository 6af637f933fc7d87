/** The limit for a name, URL, version or error, in UTF-16 code units. */
export const maxTextLength = 2000;

/** The limit for a list such as a member's URLs. */
const maxListLength = 50;

/** Truncates text to `maxTextLength` and appends the original length. */
export function shorten(text: string): string {
  if (text.length <= maxTextLength) return text;
  const note = `... (${text.length} characters)`;
  const kept = text.slice(0, maxTextLength - note.length).replace(/[\ud800-\udbff]$/, '');
  // A substring keeps the whole original string in memory, so make a copy.
  return Buffer.from(kept + note, 'utf16le').toString('utf16le');
}

export function shortenAll(texts: readonly string[]): string[] {
  return texts.slice(0, maxListLength).map(shorten);
}
