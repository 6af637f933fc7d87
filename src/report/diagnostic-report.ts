import { type DiagnosticEntry, type DiagnosticResult, usageOf } from '../model/basics/diagnostic.ts';
import { severityWords } from '../model/basics/severity-words.ts';
import { stepText } from '../model/basics/step.ts';
import type { ExitCode } from '../model/summary/verdict.ts';
import { cleanLines, jsonText, type PrintableText } from '../text/clean.ts';
import { alignedRows } from './aligned-rows.ts';
import { paragraph, stepParagraph } from './paragraph.ts';

export function diagnosticText(result: DiagnosticResult): PrintableText {
  const { table, notes, commands = [] } = result;
  const parts = [
    paragraph(result.summary, `${severityWords[result.verdict]} ${result.id}: `),
    table && table.rows.length > 0 ? alignedRows(table) : '',
    ...notes.map((note) => stepParagraph(commands.find((step) => stepText(step) === note) ?? note, '- ')),
  ];
  if (result.document === undefined) return cleanLines(parts.join(''));
  // Comment out the summary, so that the output is valid YAML even with several results.
  return cleanLines(`${parts.join('').replace(/^(?=.)/gm, '# ')}---\n${result.document}`);
}

export function diagnosticList(entries: readonly DiagnosticEntry[]): PrintableText {
  const usageWidth = Math.max(...entries.map((entry) => usageOf(entry).length));
  return cleanLines(
    entries
      .map((entry) => paragraph(`${entry.title}. ${entry.help}`, `${usageOf(entry).padEnd(usageWidth)}  `))
      .join(''),
  );
}

/** Each result has its evidence both as numbers under `data` and as a table. */
export function diagnosticJson(results: readonly DiagnosticResult[], at: number, exitCode: ExitCode): PrintableText {
  const schema = 'etcdoc.diagnose/v1';
  // `document` duplicates the data, and the commands are already in the notes.
  const deduplicated = results.map(({ document: _, commands: __, ...result }) => result);
  return jsonText({ schema, at: new Date(at).toISOString(), exitCode, results: deduplicated }, 2);
}

export function diagnosticListJson(entries: readonly DiagnosticEntry[]): PrintableText {
  const diagnostics = entries.map(({ id, argument, title, effect, needs, help }) => ({
    id,
    argument,
    title,
    effect,
    needs,
    help,
  }));
  return jsonText({ schema: 'etcdoc.diagnostics/v1', diagnostics }, 2);
}
