/** Characters that roff interprets, or renders as typographic variants that a shell would not accept. */
const escapes: Readonly<Record<string, string>> = {
  '\\': '\\e',
  '-': '\\-',
  "'": '\\(aq',
  '"': '\\(dq',
  '`': '\\(ga',
  '^': '\\(ha',
  '~': '\\(ti',
  '’': '\\(cq',
};

/** Escapes text so that roff reads no part of it as a request or an escape sequence. */
export function escapeRoff(text: string): string {
  return text
    .replace(/[\\\-'"`^~]|[^\0-\x7f]/gu, (character) => escapes[character] ?? `\\[u${toHexCodePoint(character)}]`)
    .replace(/^\./gm, '\\&.');
}

export const bold = (text: string): string => `\\fB${escapeRoff(text)}\\fR`;
export const italic = (text: string): string => `\\fI${escapeRoff(text)}\\fR`;

export const section = (title: string): string => `.SH ${escapeRoff(title.toUpperCase())}`;
export const subsection = (title: string): string => `.SS ${escapeRoff(title)}`;
export const paragraph = (text: string): string => `.PP\n${text}`;

/** A tagged paragraph. `term` must already be formatted. */
export const entry = (term: string, definition: string): string => `.TP\n${term}\n${definition}`;

const toHexCodePoint = (character: string) =>
  (character.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0');
