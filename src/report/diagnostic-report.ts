import { type DiagnosticEntry, type DiagnosticResult, usageOf } from '../model/basics/diagnostic.ts';
import { severityWords } from '../model/basics/severity-words.ts';
import { stepText } from '../model/basics/step.ts';
import type { ExitCode } from '../model/summary/verdict.ts';
import { cleanLines, jsonText, type PrintableText } from '../text/clean.ts';
import { alignedRows } from './aligned-rows.ts';
import { paragraph, stepParagraph } from './paragraph.ts';

/** One result for people: verdict, evidence as a table, notes. */
export function diagnosticText(result: DiagnosticResult): PrintableText {
  const { table, notes, commands = [] } = result;
  const parts = [
    paragraph(result.summary, `${severityWords[result.verdict]} ${result.id}: `),
    table && table.rows.length > 0 ? alignedRows(table) : '',
    ...notes.map((note) => stepParagraph(commands.find((step) => stepText(step) === note) ?? note, '- ')),
  ];
  if (result.document === undefined) return cleanLines(parts.join(''));
  // All of it can be read as YAML, also several of them together.
  return cleanLines(`${parts.join('').replace(/^(?=.)/gm, '# ')}---\n${result.document}`);
}

/** What there is to run. */
export function diagnosticList(entries: readonly DiagnosticEntry[]): PrintableText {
  const longest = Math.max(...entries.map((entry) => usageOf(entry).length));
  return cleanLines(
    entries.map((entry) => paragraph(`${entry.title}. ${entry.help}`, `${usageOf(entry).padEnd(longest)}  `)).join(''),
  );
}

/** Results for scripts: the evidence as numbers under `data`, the same as a table beside it. */
export function diagnosticJson(results: readonly DiagnosticResult[], at: number, exitCode: ExitCode): PrintableText {
  const schema = 'etcdoc.diagnose/v1';
  // A document says the same as the data, and the commands stand in the notes.
  const once = results.map(({ document: _, commands: __, ...result }) => result);
  return jsonText({ schema, at: new Date(at).toISOString(), exitCode, results: once }, 2);
}

/** What there is to run, for scripts. */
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
