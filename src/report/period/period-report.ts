import type { Period } from '../../model/summary/period/period.ts';
import { clean, cleanLines, type PrintableText, withoutSecrets } from '../../text/clean.ts';
import { reportWidth } from '../../text/report-width.ts';
import { fit, width } from '../../text/width.ts';
import { paragraph } from '../paragraph.ts';
import type { Content, Table } from './content.ts';
import { periodHtml } from './html.ts';
import { contentOf } from './sections.ts';

export type PeriodFormat = 'text' | 'md' | 'html';

const renderers: Readonly<Record<PeriodFormat, (content: Content, period: Period) => string>> = {
  text: periodText,
  md: periodMarkdown,
  html: periodHtml,
};

/** `source` names the origin of the samples. */
export function periodReport(period: Period, format: PeriodFormat, source: string): PrintableText {
  // Redact before rendering, because an escaped or wrapped URL is no longer recognized.
  const redacted = {
    ...period,
    happenings: period.happenings.map((item) => ({
      ...item,
      text: withoutSecrets(item.text),
      short: withoutSecrets(item.short),
    })),
    members: period.members.map((item) => ({ ...item, label: withoutSecrets(item.label) })),
  };
  return cleanLines(renderers[format](contentOf(redacted, source), redacted));
}

/** Uses the table syntax of GitHub and GitLab. */
export function periodMarkdown({ title, answer, sections }: Content): string {
  const blocks = sections.flatMap(({ title: heading, table, sentences }) => [
    `## ${escapeMarkdown(heading)}`,
    ...(table ? [renderMarkdownTable(table)] : []),
    ...sentences.map(escapeMarkdown),
  ]);
  return `${[`# ${escapeMarkdown(title)}`, `**${escapeMarkdown(answer)}**`, ...blocks].join('\n\n')}\n`;
}

function renderMarkdownTable({ columns, rows }: Table): string {
  const allRows = [columns, columns.map(() => '---'), ...rows.map(({ cells }) => cells)];
  return allRows.map((cells) => `| ${cells.map(escapeMarkdown).join(' | ')} |`).join('\n');
}

/** Escapes inline markup and autolinks. Block markup is safe, because no line starts with external text. */
const escapeMarkdown = (text: string): string =>
  clean(text).replace(/[\\`*_[\]<>|&~#$@]|:(?=\/\/)|(?<=www)\./gi, '\\$&');

export function periodText({ title, answer, sections }: Content): string {
  const parts = sections.map(({ title: heading, table, sentences }) =>
    [
      paragraph(heading),
      ...(table ? renderTextTable(table) : []),
      ...sentences.map((sentence) => paragraph(sentence, '  ')),
    ].join(''),
  );
  return [paragraph(answer), paragraph(title), ...parts].join('\n');
}

/** The last column is not wrapped if it would be narrower than this. */
const minWrapWidth = 20;

function renderTextTable({ columns, rows }: Table): string[] {
  const allRows = [columns.map((name) => name.toUpperCase()), ...rows.map(({ cells }) => cells.map(clean))];
  const widths = columns.slice(0, -1).map((_, i) => Math.max(...allRows.map((cells) => width(cells[i] ?? ''))));
  return allRows.map((cells) => {
    const prefix = `  ${widths.map((columnWidth, i) => fit(cells[i] ?? '', columnWidth + 2, 'left')).join('')}`;
    const last = cells.at(-1) ?? '';
    return reportWidth() - width(prefix) < minWrapWidth ? `${(prefix + last).trimEnd()}\n` : paragraph(last, prefix);
  });
}
