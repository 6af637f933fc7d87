import { type DiagnosticEvent, type DiagnosticResult, listDiagnosticNotes } from '../../model/core/diagnostic.ts';
import { severityLabels } from '../../model/core/severity.ts';
import { shortenNamesInResult, shortenNamesInText } from '../../model/view/short-names.ts';
import { fitText, measureWidth } from '../../text/width.ts';
import { clamp } from '../../util/math.ts';
import { diagnosticLetters } from '../keys/keymap.ts';
import type { Line } from '../pane.ts';
import { drawText, row, sanitize, span } from '../widgets/row.ts';
import { drawSteps } from '../widgets/steps.ts';
import { drawMenuItem, drawPage, type OverlayProps } from './page.ts';

/** Lists each diagnostic with its effect on etcd. The selected row also shows the help, which states the cost. */
export function drawDiagnosticMenu(props: OverlayProps): Line[] {
  const { state, columns, host, display } = props;
  const cursor = state.overlay.kind === 'diagnostics' ? state.overlay.cursor : 0;
  const lines: Line[] = [];
  let selectedLine = 0;
  host.diagnostics.forEach((entry, index) => {
    const selected = index === cursor;
    if (selected) selectedLine = lines.length;
    const text = `${diagnosticLetters.get(entry.id) ?? ' '}  ${fitText(sanitize(entry.id, display), 14)} ${entry.effect.padEnd(5)}  ${sanitize(entry.title, display)}`;
    lines.push(drawMenuItem(text, selected, columns));
    if (selected) lines.push(...drawText(sanitize(entry.help, display), columns, 'dim', [span('     ')]));
  });
  if (lines.length === 0) lines.push(row(columns, [span('no diagnostic is available here', 'dim')]));
  const first = Math.max(0, selectedLine + 4 - (props.rows - 1));
  return drawPage('Diagnostics', lines, first, props);
}

const barColumns = 24;

/** Draws a diagnostic's progress, and then its verdict, summary and scrollable evidence. */
export function drawDiagnosticRun(props: OverlayProps): Line[] {
  const { overlay } = props.state;
  if (overlay.kind !== 'diagnostic') return drawPage('Diagnostic', [], 0, props);
  const title = props.host.diagnostics.find(({ id }) => id === overlay.id)?.title ?? overlay.id;
  const result = overlay.events.find((event) => event.kind === 'result')?.result;
  if (overlay.question !== undefined)
    return drawPage(
      `Diagnostic: ${sanitize(title, props.display)}`,
      drawConfirmation(overlay.question, props),
      0,
      props,
    );
  const lines = [
    ...drawHostNote(overlay.id, overlay.subject, props),
    ...(result ? drawResult(result, props) : drawProgress(overlay.events, overlay.running, props)),
  ];
  const state = overlay.running ? '   running, Esc cancels' : '';
  return drawPage(
    `Diagnostic: ${sanitize(title, props.display)}${state}`,
    lines,
    props.state.overlayScroll ?? 0,
    props,
  );
}

/** Warns that a host diagnostic says nothing about a member on another host. */
function drawHostNote(id: string, subject: string | undefined, { host, view, columns, display }: OverlayProps): Line[] {
  const member = view.members.find((entry) => entry.id === subject);
  if (member === undefined || host.diagnostics.find((entry) => entry.id === id)?.needs !== 'host') return [];
  const where = `This inspects the local host. If ${member.label} runs elsewhere, run it there`;
  return [...drawSteps([{ where, command: `etcdoc diagnose ${id}` }], '', { columns, display }), row(columns, [])];
}

const drawConfirmation = (question: string, { columns, display }: OverlayProps): Line[] => [
  ...drawText(sanitize(question, display), columns),
  row(columns, []),
  row(columns, [span('Enter', 'key'), span(' runs it   '), span('Esc', 'key'), span(' cancels')]),
];

function drawProgress(
  events: readonly DiagnosticEvent[],
  running: boolean,
  { columns, display }: OverlayProps,
): Line[] {
  const steps = events.filter((event) => event.kind === 'progress');
  const last = steps.at(-1);
  const progress = last ? `${formatBar(last.done, last.total)} ${last.done}/${last.total}` : 'starting';
  const head = running ? progress : 'finished without a result';
  // One step can report progress many times.
  const changes = steps.filter(({ text }, index) => text !== steps[index - 1]?.text);
  return [
    row(columns, [span(head, running ? 'accent' : 'warning')]),
    ...changes.map(({ text }) => row(columns, [span(`  ${sanitize(text, display)}`, 'dim')])),
  ];
}

function formatBar(done: number, total: number): string {
  const share = total > 0 && Number.isFinite(done / total) ? clamp(done / total, 0, 1) : 0;
  const full = Math.round(share * barColumns);
  return `[${'#'.repeat(full)}${'.'.repeat(barColumns - full)}]`;
}

function drawResult(result: DiagnosticResult, { columns, display, view }: OverlayProps): Line[] {
  const label = severityLabels[result.verdict];
  const tone = result.verdict === 'unknown' ? 'warning' : result.verdict;
  const format = (text: string) => sanitize(shortenNamesInText(text, view), display);
  return [
    ...drawText(format(result.summary), columns, 'plain', [span(label, tone), span('  ')]),
    row(columns, []),
    ...(result.table ? drawTable(result.table, columns, format) : []),
    ...shortenNamesInResult(listDiagnosticNotes(result), view).flatMap((note) =>
      drawSteps([note], '- ', { columns, display }),
    ),
  ];
}

function drawTable(
  table: NonNullable<DiagnosticResult['table']>,
  columns: number,
  format: (text: string) => string,
): Line[] {
  const [heads, cells] = [table.columns.map(format), table.rows.map((texts) => texts.map(format))];
  const widths = heads.map((head, index) =>
    Math.max(measureWidth(head), ...cells.map((texts) => measureWidth(texts[index] ?? ''))),
  );
  const line = (texts: readonly string[]) =>
    texts.map((text, index) => fitText(text, widths[index] ?? measureWidth(text))).join('  ');
  return [
    row(columns, [span(line(heads), 'bold')]),
    ...cells.map((texts) => row(columns, [span(line(texts))])),
    row(columns, []),
  ];
}
