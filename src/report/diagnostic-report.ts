import {
  type DiagnosticEntry,
  type DiagnosticPage,
  type DiagnosticResult,
  formatDiagnosticUsage,
} from '../model/core/diagnostic.ts';
import type { Report } from '../model/core/report.ts';
import { severityLabels } from '../model/core/severity.ts';
import { formatStep } from '../model/core/step.ts';
import type { ExitCode } from '../model/summary/verdict.ts';
import { shortenNamesInResult } from '../model/view/short-names.ts';
import type { ClusterView } from '../model/view/view.ts';
import { cleanLines, formatJson, type PrintableText } from '../text/clean.ts';
import { formatIsoTime } from '../util/time.ts';
import { formatAlignedTable, wrapParagraph, wrapStep } from './text-layout.ts';

export function formatDiagnosticResult(result: DiagnosticResult, view?: ClusterView): PrintableText {
  // The mark explains why a warning has exit code 3.
  const mark = result.level === 'warning' && result.isIncomplete ? ' (incomplete)' : '';
  const headline = wrapParagraph(
    shortenNamesInResult(result.headline, view),
    `${severityLabels[result.level]} ${result.id}${mark}: `,
  );
  const text = headline + formatReportDetails(result, view);
  if (result.document === undefined) return cleanLines(text);
  // Comment out the report, so that the output is valid YAML even with several results.
  return cleanLines(`${text.replace(/^(?=.)/gm, '# ')}---\n${result.document}`);
}

/** Formats the table and the steps. */
export function formatReportDetails(report: Report, view?: ClusterView): string {
  const table = shortenNamesInResult(report.table, view);
  const steps = shortenNamesInResult(report.steps, view).map((step) => wrapStep(step, '- '));
  return (table && table.rows.length > 0 ? formatAlignedTable(table) : '') + steps.join('');
}

export function formatDiagnosticList(entries: readonly (DiagnosticEntry & DiagnosticPage)[]): PrintableText {
  const listed = entries.filter(({ isHidden }) => !isHidden);
  const usageWidth = Math.max(...listed.map((entry) => formatDiagnosticUsage(entry).length));
  const lines = listed.map((entry) =>
    wrapParagraph(entry.summary, `${formatDiagnosticUsage(entry).padEnd(usageWidth)}  `),
  );
  const footer =
    'Run etcdoc help diagnose ID for the cost and the options of one diagnostic, and etcdoc help diagnose --all for all of them.';
  return cleanLines(`${lines.join('')}\n${wrapParagraph(footer)}`);
}

/** Each result has its evidence both as numbers under `data` and as a table. */
export function formatDiagnosticJson(
  results: readonly DiagnosticResult[],
  at: number,
  exitCode: ExitCode,
): PrintableText {
  const schema = 'etcdoc.diagnose/v1';
  return formatJson({ schema, at: formatIsoTime(at), exitCode, results: results.map(toDiagnosticJson) }, 2);
}

/** An entry of `results`. It omits `document`, which duplicates the data. */
export function toDiagnosticJson(result: DiagnosticResult) {
  const { id, level, isIncomplete, headline, table, steps, data } = result;
  return {
    id,
    verdict: level,
    ...(isIncomplete && { isIncomplete }),
    summary: headline,
    ...(table && { table }),
    notes: steps.map(formatStep),
    data,
  };
}

export function formatDiagnosticListJson(entries: readonly DiagnosticEntry[]): PrintableText {
  const diagnostics = entries.map(({ id, argument, title, effect, needs, help }) => {
    return { id, argument, title, effect, needs, help };
  });
  return formatJson({ schema: 'etcdoc.diagnostics/v1', diagnostics }, 2);
}
