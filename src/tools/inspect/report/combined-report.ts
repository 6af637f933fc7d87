import type { Report } from '../../../model/core/report.ts';
import { severityLabels } from '../../../model/core/severity.ts';
import { wrapLabeled, wrapParagraph } from '../../../report/text-layout.ts';
import { cleanLines, formatJson, type PrintableText } from '../../../text/clean.ts';
import { joinFirstFew } from '../../../util/strings.ts';
import { formatIsoTime } from '../../../util/time.ts';
import type { FileComparison } from '../model/compare.ts';
import type { ClusterClaim } from '../model/contradictions.ts';
import type { FilesVerdict } from '../model/verdict.ts';

/** The result of one reader in `etcdoc inspect`. */
export type ReportPart = Report & {
  /** Names the kind of input, such as `Log`. */
  readonly title: string;
  /** The word for its level, if that is not the usual one. */
  readonly label?: string | undefined;
  /** The text below the headline, in which each reader lays out its steps and tables. */
  readonly details: string;
  /** Its entries of `files` in the JSON output. */
  readonly json: readonly object[];
  readonly claims?: readonly ClusterClaim[] | undefined;
};

export type CombinedReport = FilesVerdict<ReportPart> & {
  /** Input that could show a problem, each with its name and the reason why it was not read. */
  readonly unread: readonly string[];
  /** The names of the files that say nothing about etcd's health. */
  readonly skipped: readonly string[];
};

/** Prints one verdict, a line for each other part, and then the details of the parts that have a problem. */
export function formatCombinedReport(report: CombinedReport, isVerbose: boolean): PrintableText {
  const { parts, source, unread, skipped } = report;
  const max = isVerbose ? Number.POSITIVE_INFINITY : 5;
  const formatOther = ({ level, label = severityLabels[level], title, headline }: ReportPart, index: number) =>
    wrapParagraph(`${title}: ${headline}`, `${index === 0 ? 'also  ' : '      '}${label}  `);
  const detailed = parts.filter(({ level }, index) => isVerbose || level !== 'ok' || index === 0);
  const isShortened = detailed.length < parts.length || unread.length > max || skipped.length > max;
  const sections = [
    wrapParagraph(report.headline, `${source?.label ?? severityLabels[report.level]}  `),
    [
      ...unread.slice(0, max).map((text) => wrapParagraph(text, '?     ')),
      unread.length > max ? wrapParagraph(`and ${unread.length - max} more`, '?     ') : '',
      ...parts.filter((part) => part !== source).map(formatOther),
    ].join(''),
    ...detailed.map(({ title, details }) => (parts.length > 1 ? `${title.toUpperCase()}\n${details}` : details)),
    wrapLabeled([joinFirstFew(skipped, max)].filter(Boolean), 'skipped  ') +
      (isShortened ? wrapParagraph('Use -v for all details.') : ''),
  ];
  return cleanLines(sections.filter(Boolean).join('\n'));
}

/** `files` is in the order of `parts`, which must not depend on their levels. */
export function formatCombinedJson(
  { level, headline, exitCode, unread, skipped }: CombinedReport,
  parts: readonly ReportPart[],
  comparison: FileComparison | undefined,
  at: number,
): PrintableText {
  const files = parts.flatMap(({ json }) => json);
  const judgement = { level, headline, unread, skipped };
  return formatJson({ schema: 'etcdoc.inspect/v1', at: formatIsoTime(at), exitCode, judgement, comparison, files }, 2);
}
