import type { DiagnosticEvent, DiagnosticResult } from '../../model/core/diagnostic.ts';
import { severityLabels } from '../../model/core/severity.ts';
import { shortenNamesInResult, shortenNamesInText } from '../../model/view/short-names.ts';
import { fitText, measureWidth } from '../../text/width.ts';
import { clamp } from '../../util/math.ts';
import { backKey, type KeyContext, type LocalKey, scrollKeys } from '../keys/key.ts';
import type { Line } from '../pane.ts';
import type { OverlayProps, OverlayRecord, ScreenWatcher, WatchTools } from '../records.ts';
import type { OverlayState, UiState } from '../state.ts';
import { startTask } from '../task.ts';
import { drawText, row, sanitize, span } from '../widgets/row.ts';
import { drawSteps } from '../widgets/steps.ts';
import { openDiagnosticsMenu } from './diagnostics-menu.ts';
import { drawPage } from './page.ts';

declare module '../state.ts' {
  interface OverlayStates {
    diagnostic: {
      readonly id: string;
      /** The ID of the member whose problem is being diagnosed, or 'cluster'. */
      readonly subject?: string | undefined;
      readonly events: readonly DiagnosticEvent[];
      readonly running: boolean;
      /** The pending confirmation. */
      readonly question?: string | undefined;
    };
  }
}

type DiagnosticRun = OverlayState<'diagnostic'>;

/** A diagnostic runs for as long as this overlay is open. */
export const diagnosticRunOverlay: OverlayRecord<'diagnostic'> = {
  opener: undefined,
  draw: drawDiagnosticRun,
  keys: listDiagnosticRunKeys,
  back: (context, { id }) => openDiagnosticsMenu(context, id),
  watch: watchDiagnostic,
  showsMembers: ({ question }) => question === undefined,
};

function listDiagnosticRunKeys({ state }: KeyContext, run: DiagnosticRun): readonly LocalKey[] {
  const confirm = () => ({ ...state, overlay: { ...run, question: undefined } });
  if (run.question !== undefined) return [{ keys: ['enter'], hint: ['Enter', 'run'], press: confirm }, backKey];
  // Only Esc cancels the run, because a double press of Enter would otherwise stop it.
  const ignoreEnter: LocalKey = { keys: ['enter'], hint: undefined, press: () => state };
  return [backKey, ...scrollKeys, ...(run.running ? [ignoreEnter] : [])];
}

function watchDiagnostic({ host, update, notify }: WatchTools, { id }: DiagnosticRun): ScreenWatcher {
  const updateRun = (change: (run: DiagnosticRun) => Partial<DiagnosticRun>) =>
    update((state) => {
      const run = findRun(state);
      return run ? { ...state, overlay: { ...run, ...change(run) } } : state;
    });
  const task = startTask((signal, confirm) => host.runDiagnostic(id, signal, confirm), {
    onPrompt: ({ text }) => updateRun(() => ({ question: text })),
    onEvent(event, isCanceled) {
      if (!isCanceled) updateRun(({ events }) => ({ events: [...events, event] }));
      // A canceled diagnostic has a result only if its cleanup left something behind.
      else if (event.kind === 'result') notify(event.result.headline, 'warning');
    },
    onError: (text, isCanceled) => !isCanceled && notify(text, 'warning'),
    onEnd: (isCanceled) => !isCanceled && updateRun(() => ({ running: false })),
  });
  return {
    onChange(before, after) {
      if (findRun(before)?.question !== undefined && findRun(after)?.question === undefined) task.confirm();
    },
    stop: task.cancel,
  };
}

const findRun = ({ overlay }: UiState): DiagnosticRun | undefined =>
  overlay.kind === 'diagnostic' ? overlay : undefined;

const barColumns = 24;

/** Draws a diagnostic's progress, and then its verdict, summary and scrollable evidence. */
function drawDiagnosticRun(props: OverlayProps, overlay: DiagnosticRun): Line[] {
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
  const label = severityLabels[result.level];
  const tone = result.level === 'unknown' ? 'warning' : result.level;
  const format = (text: string) => sanitize(shortenNamesInText(text, view), display);
  return [
    ...drawText(format(result.headline), columns, 'plain', [span(label, tone), span('  ')]),
    row(columns, []),
    ...(result.table ? drawTable(result.table, columns, format) : []),
    ...shortenNamesInResult(result.steps, view).flatMap((note) => drawSteps([note], '- ', { columns, display })),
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
