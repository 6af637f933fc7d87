import type { DiagnosticEvent, DiagnosticResult } from '../../model/basics/diagnostic.ts';
import { inShortNames } from '../../model/view/short-view.ts';
import { fit, width } from '../../text/width.ts';
import { diagnosticLetters } from '../keys/diagnostic-keys.ts';
import type { Line } from '../pane.ts';
import { foreign, row, span, textLines } from '../widgets/row.ts';
import { choice, type OverlayProps, page } from './overlay.ts';

/** What can be run on demand, with what it does to etcd; the row at the cursor says what it costs. */
export function diagnosticsLines(props: OverlayProps): Line[] {
  const { state, columns, host, look } = props;
  const cursor = state.overlay.kind === 'diagnostics' ? state.overlay.cursor : 0;
  const lines: Line[] = [];
  let selectedAt = 0;
  host.diagnostics.forEach((entry, index) => {
    const selected = index === cursor;
    if (selected) selectedAt = lines.length;
    const text = `${diagnosticLetters.get(entry.id) ?? ' '}  ${fit(foreign(entry.id, look), 14)} ${entry.effect.padEnd(5)}  ${foreign(entry.title, look)}`;
    lines.push(choice(text, selected, columns));
    if (selected) lines.push(...textLines(foreign(entry.help, look), columns, 'dim', [span('     ')]));
  });
  if (lines.length === 0) lines.push(row(columns, [span('no diagnostic is available here', 'dim')]));
  const first = Math.max(0, selectedAt + 4 - (props.rows - 1));
  return page('Diagnostics', lines, first, props);
}

const barColumns = 24;

/** One run of a diagnostic: how far it is, then its verdict, the sentence for it, and the evidence as a table that scrolls. */
export function diagnosticLines(props: OverlayProps): Line[] {
  const { overlay } = props.state;
  if (overlay.kind !== 'diagnostic') return page('Diagnostic', [], 0, props);
  const title = props.host.diagnostics.find(({ id }) => id === overlay.id)?.title ?? overlay.id;
  const result = overlay.events.find((event) => event.kind === 'result')?.result;
  if (overlay.question !== undefined)
    return page(`Diagnostic: ${foreign(title, props.look)}`, questionLines(overlay.question, props), 0, props);
  const lines = [
    ...hostLines(overlay.id, overlay.subject, props),
    ...(result ? resultLines(result, props) : progressLines(overlay.events, overlay.running, props)),
  ];
  const state = overlay.running ? '   running, Esc cancels' : '';
  return page(`Diagnostic: ${foreign(title, props.look)}${state}`, lines, props.state.overlayScroll ?? 0, props);
}

/** What is well on this host says nothing of a member on another one. */
function hostLines(id: string, subject: string | undefined, { host, view, columns, look }: OverlayProps): Line[] {
  const member = view.members.find((one) => one.id === subject);
  if (member === undefined || host.diagnostics.find((one) => one.id === id)?.needs !== 'host') return [];
  const text = `This inspects the local host. If ${member.label} runs elsewhere, run it there: etcdoc diagnose ${id}`;
  return [...textLines(foreign(text, look), columns, 'dim'), row(columns, [])];
}

const questionLines = (question: string, { columns, look }: OverlayProps): Line[] => [
  ...textLines(foreign(question, look), columns),
  row(columns, []),
  row(columns, [span('Enter', 'key'), span(' runs it   '), span('Esc', 'key'), span(' cancels')]),
];

function progressLines(events: readonly DiagnosticEvent[], running: boolean, { columns, look }: OverlayProps): Line[] {
  const steps = events.filter((event) => event.kind === 'progress');
  const last = steps.at(-1);
  const head = running
    ? last
      ? `${bar(last.done, last.total)} ${last.done}/${last.total}`
      : 'starting'
    : 'finished without a result';
  // The bar goes on while one step lasts.
  const changes = steps.filter(({ text }, index) => text !== steps[index - 1]?.text);
  return [
    row(columns, [span(head, running ? 'accent' : 'warning')]),
    ...changes.map(({ text }) => row(columns, [span(`  ${foreign(text, look)}`, 'dim')])),
  ];
}

function bar(done: number, total: number): string {
  const share = total > 0 && Number.isFinite(done / total) ? Math.max(0, Math.min(1, done / total)) : 0;
  const full = Math.round(share * barColumns);
  return `[${'#'.repeat(full)}${'.'.repeat(barColumns - full)}]`;
}

function resultLines(result: DiagnosticResult, { columns, look, view }: OverlayProps): Line[] {
  const word = result.verdict.toUpperCase();
  const tone = result.verdict === 'unknown' ? 'warning' : result.verdict;
  const named = (text: string) => foreign(inShortNames(text, view), look);
  return [
    ...textLines(named(result.summary), columns, 'plain', [span(word, tone), span('  ')]),
    row(columns, []),
    ...(result.table ? tableLines(result.table, columns, named) : []),
    ...result.notes.flatMap((note) => textLines(foreign(note, look), columns, 'plain', [span('- ')])),
  ];
}

function tableLines(
  table: NonNullable<DiagnosticResult['table']>,
  columns: number,
  named: (text: string) => string,
): Line[] {
  const [heads, cells] = [table.columns.map(named), table.rows.map((texts) => texts.map(named))];
  const widths = heads.map((head, at) => Math.max(width(head), ...cells.map((texts) => width(texts[at] ?? ''))));
  const line = (texts: readonly string[]) => texts.map((text, at) => fit(text, widths[at] ?? width(text))).join('  ');
  return [
    row(columns, [span(line(heads), 'bold')]),
    ...cells.map((texts) => row(columns, [span(line(texts))])),
    row(columns, []),
  ];
}
