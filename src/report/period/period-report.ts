import type { Period } from '../../model/summary/period/period.ts';
import { clean, cleanLines, type PrintableText, redactUrls } from '../../text/clean.ts';
import { getReportWidth } from '../../text/report-width.ts';
import { fitText, measureWidth } from '../../text/width.ts';
import { wrapParagraph } from '../text-layout.ts';
import { renderPeriodHtml } from './html.ts';
import { buildPeriodContent, type PeriodContent, type SectionTable } from './sections.ts';

export type PeriodFormat = 'text' | 'md' | 'html';

const renderers: Readonly<Record<PeriodFormat, (content: PeriodContent, period: Period) => string>> = {
  text: renderText,
  md: renderMarkdown,
  html: renderPeriodHtml,
};

/** `source` names the origin of the samples. */
export function renderPeriodReport(period: Period, format: PeriodFormat, source: string): PrintableText {
  // Redact before rendering, because an escaped or wrapped URL is no longer recognized.
  const redacted = {
    ...period,
    timeline: period.timeline.map((item) => ({
      ...item,
      text: redactUrls(item.text),
      short: redactUrls(item.short),
    })),
    members: period.members.map((item) => ({ ...item, label: redactUrls(item.label) })),
  };
  return cleanLines(renderers[format](buildPeriodContent(redacted, source), redacted));
}

/** Uses the table syntax of GitHub and GitLab. */
function renderMarkdown({ title, summary, sections }: PeriodContent): string {
  const blocks = sections.flatMap(({ title: heading, table, sentences }) => [
    `## ${escapeMarkdown(heading)}`,
    ...(table ? [renderMarkdownTable(table)] : []),
    ...sentences.map(escapeMarkdown),
  ]);
  return `${[`# ${escapeMarkdown(title)}`, `**${escapeMarkdown(summary)}**`, ...blocks].join('\n\n')}\n`;
}

function renderMarkdownTable({ columns, rows }: SectionTable): string {
  const allRows = [columns, columns.map(() => '---'), ...rows.map(({ cells }) => cells)];
  return allRows.map((cells) => `| ${cells.map(escapeMarkdown).join(' | ')} |`).join('\n');
}

/** Escapes inline markup and autolinks. Block markup is safe, because no line starts with external text. */
const escapeMarkdown = (text: string): string =>
  clean(text).replace(/[\\`*_[\]<>|&~#$@]|:(?=\/\/)|(?<=www)\./gi, '\\$&');

function renderText({ title, summary, sections }: PeriodContent): string {
  const parts = sections.map(({ title: heading, table, sentences }) =>
    [
      wrapParagraph(heading),
      ...(table ? renderTextTable(table) : []),
      ...sentences.map((sentence) => wrapParagraph(sentence, '  ')),
    ].join(''),
  );
  return [wrapParagraph(summary), wrapParagraph(title), ...parts].join('\n');
}

/** The last column is not wrapped if it would be narrower than this. */
const minWrapWidth = 20;

function renderTextTable({ columns, rows }: SectionTable): string[] {
  const allRows = [columns.map((name) => name.toUpperCase()), ...rows.map(({ cells }) => cells.map(clean))];
  const widths = columns.slice(0, -1).map((_, i) => Math.max(...allRows.map((cells) => measureWidth(cells[i] ?? ''))));
  return allRows.map((cells) => {
    const prefix = `  ${widths.map((columnWidth, i) => fitText(cells[i] ?? '', columnWidth + 2, 'left')).join('')}`;
    const last = cells.at(-1) ?? '';
    return getReportWidth() - measureWidth(prefix) < minWrapWidth
      ? `${(prefix + last).trimEnd()}\n`
      : wrapParagraph(last, prefix);
  });
}
