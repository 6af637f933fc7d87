import { clean } from '../../text/clean.ts';
import type { Content, Table } from './content.ts';

/** A report for a ticket, with tables as GitHub and GitLab read them. */
export function periodMarkdown({ title, answer, sections }: Content): string {
  const blocks = sections.flatMap(({ title: heading, table, sentences }) => [
    `## ${escaped(heading)}`,
    ...(table ? [tableOf(table)] : []),
    ...sentences.map(escaped),
  ]);
  return `${[`# ${escaped(title)}`, `**${escaped(answer)}**`, ...blocks].join('\n\n')}\n`;
}

function tableOf({ columns, rows }: Table): string {
  const all = [columns, columns.map(() => '---'), ...rows.map(({ cells }) => cells)];
  return all.map((cells) => `| ${cells.map(escaped).join(' | ')} |`).join('\n');
}

/** Markup, and what would become a link by itself. No line begins with text from outside. */
const escaped = (text: string): string => clean(text).replace(/[\\`*_[\]<>|&~#$@]|:(?=\/\/)|(?<=www)\./gi, '\\$&');
