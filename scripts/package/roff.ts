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
export function plain(text: string): string {
  return text
    .replace(/[\\\-'"`^~]|[^\0-\x7f]/gu, (character) => escapes[character] ?? `\\[u${toHexCodePoint(character)}]`)
    .replace(/^\./gm, '\\&.');
}

export const bold = (text: string): string => `\\fB${plain(text)}\\fR`;
export const italic = (text: string): string => `\\fI${plain(text)}\\fR`;

export const section = (title: string): string => `.SH ${plain(title.toUpperCase())}`;
export const subsection = (title: string): string => `.SS ${plain(title)}`;
export const paragraph = (text: string): string => `.PP\n${text}`;

/** A tagged paragraph. `term` must already be formatted. */
export const entry = (term: string, definition: string): string => `.TP\n${term}\n${definition}`;

const toHexCodePoint = (character: string) =>
  (character.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0');
