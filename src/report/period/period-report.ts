import type { Period } from '../../model/timeline/period/period.ts';
import { shortenNamesInText } from '../../model/view/short-names.ts';
import { clean, cleanLines, type PrintableText, redactUrls } from '../../text/clean.ts';
import { getReportWidth } from '../../text/report-width.ts';
import { fitText, measureWidth } from '../../text/width.ts';
import { wrapParagraph, wrapParagraphs } from '../text-layout.ts';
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
  const prepare = (text: string) => shortenNamesInText(redactUrls(text), period.lastView);
  const prepared: Period = {
    ...period,
    timeline: period.timeline.map((row) => ({
      ...row,
      text: prepare(row.text),
      shorter: row.shorter?.map(prepare),
      short: prepare(row.short),
      headline: row.headline && prepare(row.headline),
      episode: row.episode && { ...row.episode, name: prepare(row.episode.name) },
    })),
    members: period.members.map((member) => ({ ...member, label: prepare(member.label) })),
    nodeSteps: period.nodeSteps.map((steps) => ({ ...steps, node: prepare(steps.node) })),
  };
  return cleanLines(renderers[format](buildPeriodContent(prepared, source), prepared));
}

/** Uses the table syntax of GitHub and GitLab. */
function renderMarkdown({ title, summary, facts, timeline, sections }: PeriodContent): string {
  const blocks = [timeline, ...sections].flatMap(({ title: heading, table, sentences }) => [
    `## ${escapeMarkdown(heading)}`,
    ...(table ? [renderMarkdownTable(table)] : []),
    ...sentences.map(escapeMarkdown),
  ]);
  const head = [`# ${escapeMarkdown(title)}`, `**${escapeMarkdown(summary)}**`, ...facts.map(escapeMarkdown)];
  return `${[...head, ...blocks].join('\n\n')}\n`;
}

function renderMarkdownTable({ columns, rows }: SectionTable): string {
  const body = rows.map(({ cells, quote }) => (quote ? cells.with(-1, `${cells.at(-1)}. ${quote}`) : cells));
  const allRows = [columns, columns.map(() => '---'), ...body];
  return allRows.map((cells) => `| ${cells.map(escapeMarkdown).join(' | ')} |`).join('\n');
}

/** Escapes inline markup and autolinks. Block markup is safe, because no line starts with external text. */
const escapeMarkdown = (text: string): string =>
  clean(text).replace(/[\\`*_[\]<>|&~#$@]|:(?=\/\/)|(?<=www)\./gi, '\\$&');

function renderText({ title, summary, facts, timeline, sections }: PeriodContent): string {
  const parts = [timeline, ...sections].map(({ title: heading, table, sentences }) =>
    [
      wrapParagraph(heading),
      ...(table ? renderTextTable(table) : []),
      ...sentences.map((sentence) => wrapParagraph(sentence, '  ')),
    ].join(''),
  );
  return [wrapParagraph(summary), wrapParagraphs([title, ...facts]), ...parts].join('\n');
}

/** The last column is not wrapped if it would be narrower than this. */
const minWrapWidth = 20;

function renderTextTable({ columns, rows }: SectionTable): string[] {
  const body = rows.flatMap(({ cells, quote }) => (quote ? [cells, cells.map(() => '').with(-1, quote)] : [cells]));
  const allRows = [columns.map((name) => name.toUpperCase()), ...body.map((cells) => cells.map(clean))];
  const widths = columns.slice(0, -1).map((_, i) => Math.max(...allRows.map((cells) => measureWidth(cells[i] ?? ''))));
  return allRows.map((cells) => {
    const prefix = `  ${widths.map((columnWidth, i) => fitText(cells[i] ?? '', columnWidth + 2, 'left')).join('')}`;
    const last = cells.at(-1) ?? '';
    return getReportWidth() - measureWidth(prefix) < minWrapWidth
      ? `${(prefix + last).trimEnd()}\n`
      : wrapParagraph(last, prefix);
  });
}
