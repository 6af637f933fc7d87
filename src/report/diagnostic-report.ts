import {
  type DiagnosticEntry,
  type DiagnosticPage,
  type DiagnosticResult,
  formatDiagnosticUsage,
  listDiagnosticNotes,
} from '../model/core/diagnostic.ts';
import { severityLabels } from '../model/core/severity.ts';
import type { ExitCode } from '../model/summary/verdict.ts';
import { shortenNamesInResult } from '../model/view/short-names.ts';
import type { ClusterView } from '../model/view/view.ts';
import { cleanLines, formatJson, type PrintableText } from '../text/clean.ts';
import { formatIsoTime } from '../util/time.ts';
import { formatAlignedTable, wrapParagraph, wrapStep } from './text-layout.ts';

export function formatDiagnosticResult(result: DiagnosticResult, view?: ClusterView): PrintableText {
  // The mark explains why a warning has exit code 3.
  const mark = result.verdict === 'warning' && result.isIncomplete ? ' (incomplete)' : '';
  const headline = wrapParagraph(
    shortenNamesInResult(result.summary, view),
    `${severityLabels[result.verdict]} ${result.id}${mark}: `,
  );
  const text = headline + formatDiagnosticDetails(result, view);
  if (result.document === undefined) return cleanLines(text);
  // Comment out the summary, so that the output is valid YAML even with several results.
  return cleanLines(`${text.replace(/^(?=.)/gm, '# ')}---\n${result.document}`);
}

/** Formats the table and the notes. */
export function formatDiagnosticDetails(result: DiagnosticResult, view?: ClusterView): string {
  const table = shortenNamesInResult(result.table, view);
  const notes = shortenNamesInResult(listDiagnosticNotes(result), view).map((note) => wrapStep(note, '- '));
  return (table && table.rows.length > 0 ? formatAlignedTable(table) : '') + notes.join('');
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
  // `document` duplicates the data, and the commands are already in the notes.
  const deduplicated = results.map(({ document: _, commands: __, ...result }) => result);
  return formatJson({ schema, at: formatIsoTime(at), exitCode, results: deduplicated }, 2);
}

export function formatDiagnosticListJson(entries: readonly DiagnosticEntry[]): PrintableText {
  const diagnostics = entries.map(({ id, argument, title, effect, needs, help }) => {
    return { id, argument, title, effect, needs, help };
  });
  return formatJson({ schema: 'etcdoc.diagnostics/v1', diagnostics }, 2);
}
