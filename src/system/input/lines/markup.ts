import { minWrapWidth } from './wrap-joiner.ts';

// biome-ignore lint/suspicious/noControlCharactersInRegex: ANSI sequences start with ESC
const ansiSequence = /(?:\x1b|#033)\[[\d;?]{0,40}[A-Za-z]/g;

export const hasFormatting = (text: string): boolean =>
  text.includes('\x1b') || text.includes('\u00a0') || (text.includes('#') && text.includes('#033['));

/** Removes ANSI colors, and replaces the non-breaking spaces that wikis insert. */
export const stripFormatting = (text: string): string =>
  hasFormatting(text) ? text.replace(ansiSequence, '').replaceAll('\u00a0', ' ') : text;

/** Returns a function that removes the `>` of email and Markdown from each line of a text in turn. */
export function createQuoteStripper(isLineStart: (text: string) => boolean): (line: string) => string {
  let [isQuote, previousLength] = [false, 0];
  return (line) => {
    const quoted = line.startsWith('>') ? line.replace(/^(?:> ?){1,9}/, '') : undefined;
    // The continuation of a wrapped line can start with `>` too.
    isQuote =
      quoted !== undefined && (isQuote || previousLength < minWrapWidth || (quoted !== '' && isLineStart(quoted)));
    previousLength = line.length;
    return isQuote ? (quoted ?? line) : line;
  };
}

const markupStart = /^(?:[-*] (?=`|\{\{)|bq\. |`|\{(?:\{|code|noformat|quote)|<(?:pre|code)>)/;
const opening = /^(?:[-*] |bq\. )?(?:`{1,3}|\{\{|\{(?:code|noformat|quote)(?::[^{}]{0,80})?\}|(?:<pre>|<code>){1,2})?/;
const closing = /(?:`{1,3}|\{(?:code|noformat|quote)\}|(?:<\/pre>|<\/code>){1,2})$/;

/** Removes the code marks of Markdown, Jira and HTML that open or close on this line. */
export function stripCodeMarks(line: string): string {
  const start = markupStart.test(line) ? (opening.exec(line)?.[0] ?? '') : '';
  const isJiraCode = start.endsWith('{{') && line.endsWith('}}');
  const end = isJiraCode ? '}}' : (closing.exec(line.slice(start.length).slice(-20))?.[0] ?? '');
  return line.slice(start.length, line.length - end.length);
}
