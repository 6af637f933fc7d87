import { capitalize } from '../../src/util/strings.ts';

/** The renderers of a page's `<!-- generated:NAME -->` blocks, by name. */
export type PageBlocks = Readonly<Record<string, () => string | Promise<string>>>;

export const code = (text: string): string => `\`${text}\``;

export const optionalCode = (text: string | undefined): string => (text === undefined ? '' : code(text));

export const codeList = (texts: readonly string[]): string => texts.map(code).join(', ');

const literals = [
  // Flags, and the `-` that stands for standard input.
  /(?<![\w-])--[a-z][\w-]*(?:=[\w-]+)?/,
  /(?<![\w-])-(?:o json|[a-zA-Z])(?![\w-])/,
  /(?<!\S)-(?![^\s,])/,
  // Names such as `ETCDOC_*` and `walFsyncP99`.
  /\b[A-Za-z]\w*_\w*\*?/,
  /\b[a-z]{2,}[A-Z]\w*/,
];
const literalPattern = new RegExp(`(${literals.map(({ source }) => source).join('|')})`);

/** Converts plain help text. Literals become code spans, which read better in a pager than backslashes. */
export const toMarkdown = (text: string): string =>
  text
    .split(literalPattern)
    .map((part, index) => (index % 2 === 1 ? code(part) : part.replace(/[\\`*_<[~$]|&(?=#?\w+;)/g, '\\$&')))
    .join('');

/** Converts a phrase of the help to a paragraph that starts with a capital letter and ends with a period. */
export const renderSentence = (phrase: string): string =>
  wrapParagraph(toMarkdown(capitalize(phrase).replace(/\.?$/, '.')));

const maxColumns = 120;

/** Never breaks inside a code span, or before a word that would start a list, a quote or a heading. */
export function wrapParagraph(markdown: string, columns = maxColumns): string {
  const lines: string[] = [];
  for (const [words] of markdown.matchAll(/(?:`[^`]*`|\S| (?=[-+>#=]|\d+[.)]))+/g)) {
    const last = lines.at(-1);
    if (last !== undefined && last.length + 1 + words.length <= columns) lines[lines.length - 1] += ` ${words}`;
    else lines.push(words);
  }
  return lines.join('\n');
}

export const renderListItem = (markdown: string): string =>
  `- ${wrapParagraph(markdown, maxColumns - 2).replaceAll('\n', '\n  ')}`;

/** Returns an empty string if there are no rows. */
export function renderTable(header: readonly string[], rows: readonly (readonly string[])[]): string {
  if (rows.length === 0) return '';
  const renderRow = (cells: readonly string[]) => `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;
  return [renderRow(header), `|${'---|'.repeat(header.length)}`, ...rows.map(renderRow)].join('\n');
}

export const renderCodeBlock = (language: string, text: string): string =>
  text === '' ? '' : `\`\`\`${language}\n${text}\n\`\`\``;

/** Separates the parts with blank lines, and drops empty ones. */
export const joinParts = (parts: readonly string[]): string => parts.filter((part) => part !== '').join('\n\n');
