import { formatActionSummary } from '../model/actions/outcome.ts';
import type { AskUser, ConsentPrompt } from '../model/core/consent.ts';
import { errorMessage } from '../text/errors.ts';
import { formatSpeed } from './header/freshness.ts';
import type { Host, Playback } from './host.ts';
import { getViewSnippet } from './overlays/settings.ts';
import type { UiAction } from './reduce/action.ts';
import { parseTypedInterval } from './reduce/prompt.ts';
import { type ActionRunState, showsReaders, type UiState } from './state.ts';
import { formatFamilyConfig, listFamilyRows } from './widgets/family-list.ts';

/** The operations that effects can perform on the screen itself. */
export type ScreenTools = {
  readonly quit: () => void;
  readonly repaint: () => void;
  readonly suspend: () => void;
  readonly notify: (text: string, tone: 'ok' | 'warning') => void;
  readonly renderText: () => string;
  readonly dispatch: (action: UiAction) => void;
};

/** Performs the side effects of an action after the reducer has run. */
export function performEffects(
  action: UiAction,
  before: UiState,
  after: UiState,
  host: Host,
  tools: ScreenTools,
): void {
  if (host.playback) controlPlayback(action, before, after, host.playback);
  if (action.kind === 'quit' || action.kind === 'repaint' || action.kind === 'suspend') tools[action.kind]();
  else if (action.kind === 'sampleNow') host.sampleNow();
  else if (action.kind === 'interval') {
    if (host.mode === 'replay') changeSpeed(host, action.by, tools);
    else changeInterval(pickNextStep(intervalSteps, host.intervalSeconds, action.by), host, tools);
  } else if (action.kind === 'window') host.monitor.setWindow(after.windowSeconds);
  else if (action.kind === 'submit') submitPrompt(before, host, tools);
  else if (action.kind === 'write')
    notifyResult(host.writeSample(before.paused ?? host.monitor.newest, tools.renderText()), tools);
  else if (action.kind === 'copy')
    notifyResult(host.copy(getOverlaySnippet(after, host)?.join('\n') ?? tools.renderText()), tools);
  else if (action.kind === 'record') notifyResult(host.toggleRecording(), tools);
  else if (action.kind === 'report') writeReport(host, tools);
}

function controlPlayback({ kind }: UiAction, before: UiState, after: UiState, playback: Playback): void {
  if (after.jumpRequest && after.jumpRequest !== before.jumpRequest) playback.jump(after.jumpRequest);
  if (after.paused === before.paused) return;
  if (after.paused !== undefined) playback.pauseAt(after.paused);
  else playback.resume(kind === 'live' || kind === 'end' ? 'playhead' : 'shown');
}

function getOverlaySnippet(state: UiState, host: Host): readonly string[] | undefined {
  if (state.overlay.kind === 'view') return getViewSnippet(state, host);
  if (state.overlay.kind !== 'metrics') return undefined;
  const { rows, cursor } = listFamilyRows(host.metricPages(state.paused), state);
  return rows[cursor] && formatFamilyConfig(rows[cursor]);
}

const intervalSteps: readonly number[] = [0.5, 1, 2, 5, 10, 30];
const speedSteps: readonly number[] = [0.5, 1, 2, 5, 10, 30, 60];

/** Returns the next step up or down, or the current value at either end. */
function pickNextStep(steps: readonly number[], current: number, by: 1 | -1): number {
  return (by > 0 ? steps.find((step) => step > current) : steps.findLast((step) => step < current)) ?? current;
}

function changeSpeed(host: Host, by: 1 | -1, tools: ScreenTools): void {
  const speed = pickNextStep(speedSteps, host.replay?.speed ?? 1, by);
  host.playback?.setSpeed(speed);
  tools.notify(`speed x${formatSpeed(speed)}`, 'ok');
}

function changeInterval(seconds: number, host: Host, tools: ScreenTools): void {
  host.setInterval(seconds);
  tools.notify(`interval ${seconds} s`, 'ok');
}

function submitPrompt({ overlay }: UiState, host: Host, tools: ScreenTools): void {
  if (overlay.kind !== 'prompt') return;
  const text = overlay.text.trim();
  const seconds = parseTypedInterval(text);
  if (overlay.purpose === 'interval' && seconds !== undefined) changeInterval(seconds, host, tools);
  if (overlay.purpose === 'mark') {
    const name = text === '' ? 'mark' : text;
    host.mark(name);
    tools.notify(`marked: ${name}`, 'ok');
  }
}

function writeReport(host: Host, tools: ScreenTools): void {
  tools.notify('writing the report ...', 'ok');
  notifyResult(host.writeReport(), tools);
}

function notifyResult(result: Promise<string>, tools: ScreenTools): void {
  result.then(
    (text) => tools.notify(text, 'ok'),
    (error: unknown) => tools.notify(errorMessage(error), 'warning'),
  );
}

/** A diagnostic or cluster action that is running in the background or waiting for confirmation. */
type Task = {
  readonly confirm: () => void;
  /** An action stops after its current step, and a diagnostic after cleaning up. */
  readonly cancel: () => void;
};

/** Starts, confirms and cancels diagnostics, actions and the reads of open views to match each state change. */
export function createTaskRunner(host: Host, tools: ScreenTools) {
  let diagnostic: Task | undefined;
  let action: Task | undefined;
  let stopPages: (() => void) | undefined;
  const syncPages = ({ overlay: before }: UiState, { overlay: after }: UiState) => {
    if (before.kind === after.kind) return;
    if (before.kind === 'metrics') stopPages?.();
    if (after.kind !== 'metrics') return;
    const onError = (error: unknown) => tools.notify(errorMessage(error), 'warning');
    stopPages = host.watchMetricPages(() => tools.dispatch({ kind: 'pagesRead' }), onError);
  };
  let stopLog: (() => void) | undefined;
  let stopReaders: (() => void) | undefined;
  const onEvidence = () => tools.dispatch({ kind: 'evidenceRead' });
  const syncEvidence = (before: UiState, after: UiState) => {
    const [was, request] = [before, after].map(({ overlay }) =>
      overlay.kind === 'serverLog' ? overlay.request : undefined,
    );
    if (was !== request) {
      stopLog?.();
      stopLog = request && host.watchServerLog(request, onEvidence);
    }
    if (showsReaders(after) === (stopReaders !== undefined)) return;
    stopReaders?.();
    stopReaders = showsReaders(after) ? host.watchReaders(onEvidence) : undefined;
  };
  const syncDiagnostic = ({ overlay: before }: UiState, { overlay: after }: UiState) => {
    if (after.kind === 'diagnostic' && before.kind !== 'diagnostic')
      diagnostic = startDiagnostic(after.id, host, tools);
    if (before.kind !== 'diagnostic') return;
    if (after.kind !== 'diagnostic') diagnostic?.cancel();
    else if (before.question !== undefined && after.question === undefined) diagnostic?.confirm();
  };
  const syncAction = ({ actionRun: before }: UiState, { actionRun: after }: UiState) => {
    if (after !== undefined && after.sequence !== before?.sequence) action = startAction(after, host, tools);
    else if (after === undefined && before?.running) action?.cancel();
    else if (before?.question !== undefined && after?.question === undefined && after?.running) action?.confirm();
  };
  return {
    sync(before: UiState, after: UiState): void {
      syncDiagnostic(before, after);
      syncAction(before, after);
      syncPages(before, after);
      syncEvidence(before, after);
    },
    close(): void {
      diagnostic?.cancel();
      action?.cancel();
      stopPages?.();
      stopLog?.();
      stopReaders?.();
    },
  };
}

function startDiagnostic(id: string, host: Host, { dispatch, notify }: ScreenTools): Task {
  return startTask((signal, confirm) => host.runDiagnostic(id, signal, confirm), {
    onPrompt: ({ text }) => dispatch({ kind: 'diagnosticQuestion', id, question: text }),
    onEvent(event, isCanceled) {
      if (!isCanceled) dispatch({ kind: 'diagnosticEvent', id, event });
      // A canceled diagnostic has a result only if its cleanup left something behind.
      else if (event.kind === 'result') notify(event.result.summary, 'warning');
    },
    onError: (text, isCanceled) => !isCanceled && notify(text, 'warning'),
    onEnd: (isCanceled) => !isCanceled && dispatch({ kind: 'diagnosticEnd', id }),
  });
}

function startAction({ id, memberId }: ActionRunState, host: Host, { dispatch, notify }: ScreenTools): Task {
  return startTask((signal, confirm) => host.runAction(id, memberId, signal, confirm), {
    onPrompt: (question) => dispatch({ kind: 'actionQuestion', question }),
    onEvent(event) {
      dispatch({ kind: 'actionEvent', event });
      if (event.kind === 'result')
        notify(`${id}: ${formatActionSummary(event.result)}`, event.result.status === 'done' ? 'ok' : 'warning');
    },
    onError: (text) => notify(`${id}: ${text}`, 'warning'),
    onEnd: () => dispatch({ kind: 'actionEnd' }),
  });
}

function startTask<Event>(
  run: (signal: AbortSignal, confirm: AskUser) => AsyncIterable<Event>,
  handlers: {
    readonly onPrompt: (question: ConsentPrompt) => void;
    readonly onEvent: (event: Event, isCanceled: boolean) => void;
    readonly onError: (text: string, isCanceled: boolean) => void;
    readonly onEnd: (isCanceled: boolean) => void;
  },
): Task {
  const controller = new AbortController();
  const { signal } = controller;
  let resolvePrompt: ((isConfirmed: boolean) => void) | undefined;
  const confirm: AskUser = (question) =>
    new Promise((resolve) => {
      resolvePrompt = resolve;
      if (signal.aborted) resolve(false);
      else handlers.onPrompt(question);
    });
  const consumeEvents = async () => {
    for await (const event of run(signal, confirm)) handlers.onEvent(event, signal.aborted);
  };
  consumeEvents()
    .catch((error: unknown) => handlers.onError(errorMessage(error), signal.aborted))
    .finally(() => handlers.onEnd(signal.aborted));
  return {
    confirm: () => resolvePrompt?.(true),
    cancel() {
      controller.abort();
      resolvePrompt?.(false);
    },
  };
}
