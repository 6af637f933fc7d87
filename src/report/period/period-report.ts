import type { Period } from '../../model/summary/period/period.ts';
import { cleanLines, type PrintableText, withoutSecrets } from '../../text/clean.ts';
import type { Content } from './content.ts';
import { periodHtml } from './html.ts';
import { periodMarkdown } from './markdown.ts';
import { contentOf } from './sections.ts';
import { periodText } from './text.ts';

export type PeriodFormat = 'text' | 'md' | 'html';

const printers: Readonly<Record<PeriodFormat, (content: Content, period: Period) => string>> = {
  text: periodText,
  md: periodMarkdown,
  html: periodHtml,
};

/** The report on a period. `source` names where its samples are from. */
export function periodReport(period: Period, format: PeriodFormat, source: string): PrintableText {
  // Before the printers: a URL that is escaped or wrapped is not found any more.
  const shown = {
    ...period,
    happenings: period.happenings.map((one) => ({
      ...one,
      text: withoutSecrets(one.text),
      short: withoutSecrets(one.short),
    })),
    members: period.members.map((one) => ({ ...one, label: withoutSecrets(one.label) })),
  };
  return cleanLines(printers[format](contentOf(shown, source), shown));
}
