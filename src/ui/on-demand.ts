import { wholeSummary } from '../model/actions/outcome.ts';
import type { Ask, Question } from '../model/basics/consent.ts';
import { errorMessage } from '../text/errors.ts';
import type { ScreenTools } from './effects.ts';
import type { Host } from './host.ts';
import type { UiState } from './state.ts';

/** A diagnostic or an action on the cluster that runs beside the screen, or waits for a person to agree to it. */
type OnDemand = {
  readonly agree: () => void;
  /** An action ends after the step that is being done, a diagnostic once it has tidied up. */
  readonly cancel: () => void;
};

/** Begins, agrees to and gives up diagnostics, actions and the reading of whole metrics pages as the state says. */
export function createRuns(host: Host, tools: ScreenTools) {
  let diagnostic: OnDemand | undefined;
  let running: OnDemand | undefined;
  let stopPages: (() => void) | undefined;
  const followPages = ({ overlay: before }: UiState, { overlay: after }: UiState) => {
    if (before.kind === after.kind) return;
    if (before.kind === 'metrics') stopPages?.();
    if (after.kind !== 'metrics') return;
    const failed = (error: unknown) => tools.notify(errorMessage(error), 'warning');
    stopPages = host.watchMetricPages(() => tools.dispatch({ kind: 'pagesRead' }), failed);
  };
  const followDiagnostic = ({ overlay: before }: UiState, { overlay: after }: UiState) => {
    if (after.kind === 'diagnostic' && before.kind !== 'diagnostic')
      diagnostic = startDiagnostic(after.id, host, tools);
    if (before.kind !== 'diagnostic') return;
    if (after.kind !== 'diagnostic') diagnostic?.cancel();
    else if (before.question !== undefined && after.question === undefined) diagnostic?.agree();
  };
  const followAction = ({ actionRun: before }: UiState, { actionRun: after }: UiState) => {
    if (after !== undefined && after.number !== before?.number) running = startAction(after, host, tools);
    else if (after === undefined && before?.running) running?.cancel();
    else if (before?.question !== undefined && after?.question === undefined && after?.running) running?.agree();
  };
  return {
    follow(before: UiState, after: UiState): void {
      followDiagnostic(before, after);
      followAction(before, after);
      followPages(before, after);
    },
    close(): void {
      diagnostic?.cancel();
      running?.cancel();
      stopPages?.();
    },
  };
}

function startDiagnostic(id: string, host: Host, { dispatch, notify }: ScreenTools): OnDemand {
  return start((signal, ask) => host.runDiagnostic(id, signal, ask), {
    asked: ({ text }) => dispatch({ kind: 'diagnosticQuestion', id, question: text }),
    event(event, cancelled) {
      if (!cancelled) dispatch({ kind: 'diagnosticEvent', id, event });
      // It has a result only when something is left.
      else if (event.kind === 'result') notify(event.result.summary, 'warning');
    },
    failed: (text, cancelled) => !cancelled && notify(text, 'warning'),
    ended: (cancelled) => !cancelled && dispatch({ kind: 'diagnosticEnd', id }),
  });
}

function startAction(
  { id, member }: NonNullable<UiState['actionRun']>,
  host: Host,
  { dispatch, notify }: ScreenTools,
): OnDemand {
  return start((signal, ask) => host.runAction(id, member, signal, ask), {
    asked: (question) => dispatch({ kind: 'actionQuestion', question }),
    event(event) {
      dispatch({ kind: 'actionEvent', event });
      if (event.kind === 'result')
        notify(`${id}: ${wholeSummary(event.result)}`, event.result.how === 'done' ? 'ok' : 'warning');
    },
    failed: (text) => notify(`${id}: ${text}`, 'warning'),
    ended: () => dispatch({ kind: 'actionEnd' }),
  });
}

function start<Event>(
  run: (signal: AbortSignal, ask: Ask) => AsyncIterable<Event>,
  tell: {
    readonly asked: (question: Question) => void;
    readonly event: (event: Event, cancelled: boolean) => void;
    readonly failed: (text: string, cancelled: boolean) => void;
    readonly ended: (cancelled: boolean) => void;
  },
): OnDemand {
  const cancelled = new AbortController();
  const { signal } = cancelled;
  let answer: ((agrees: boolean) => void) | undefined;
  const ask: Ask = (question) =>
    new Promise((resolve) => {
      answer = resolve;
      if (signal.aborted) resolve(false);
      else tell.asked(question);
    });
  const follow = async () => {
    for await (const event of run(signal, ask)) tell.event(event, signal.aborted);
  };
  follow()
    .catch((error: unknown) => tell.failed(errorMessage(error), signal.aborted))
    .finally(() => tell.ended(signal.aborted));
  return {
    agree: () => answer?.(true),
    cancel() {
      cancelled.abort();
      answer?.(false);
    },
  };
}
