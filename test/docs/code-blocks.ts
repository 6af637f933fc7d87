import { readFileSync } from 'node:fs';
import { lexer } from 'marked';

/** Returns the text of a page's code blocks in one language. `page` is relative to the repository. */
export function readCodeBlocks(page: string, language: string): string[] {
  const tokens = lexer(readFileSync(new URL(`../../${page}`, import.meta.url), 'utf8'));
  return tokens.flatMap((token) => (token.type === 'code' && token.lang === language ? [token.text] : []));
}

/** Whether `output` has the lines of `excerpt` in order. A line of three dots stands for any number of lines. */
export function matchesExcerpt(output: string, excerpt: string): boolean {
  const toPattern = (line: string) => (line === '...' ? '(?:.*\n)*?' : `${line.replaceAll(/[^\w ]/g, '\\$&')}\n`);
  return new RegExp(`^${excerpt.split('\n').map(toPattern).join('')}$`).test(output);
}
