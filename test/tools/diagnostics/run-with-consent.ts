import { toDiagnosticJson } from '../../../src/report/diagnostic-report.ts';
import type { Diagnostic } from '../../../src/tools/diagnostics/diagnostic.ts';
import { type DiagnosticInput, prepareDiagnostic } from '../../../src/tools/diagnostics/run.ts';
import type { DiagnosticJson } from './fake-context.ts';

/** Runs a diagnostic as the program does, and confirms its prompt. Returns the prompt's text and the JSON result. */
export async function runWithConsent(
  diagnostic: Diagnostic,
  input: DiagnosticInput,
  signal = new AbortController().signal,
): Promise<{ readonly question: string | undefined; readonly result: DiagnosticJson | undefined }> {
  let question: string | undefined;
  const run = await prepareDiagnostic(diagnostic, input, async ({ text }) => {
    question = text;
    return true;
  });
  let result: DiagnosticJson | undefined;
  for await (const event of run?.(signal) ?? []) if (event.kind === 'result') result = toDiagnosticJson(event.result);
  return { question, result };
}
