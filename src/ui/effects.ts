import { errorMessage } from '../text/errors.ts';
import { speedText } from './header/freshness.ts';
import type { Host } from './host.ts';
import { linesToSave } from './overlays/view.ts';
import type { Action } from './reduce/action.ts';
import { intervalOf } from './reduce/prompt.ts';
import type { UiState } from './state.ts';
import { familyConfig, familyRows } from './widgets/family-list.ts';

/** What effects may do to the screen itself. */
export type ScreenTools = {
  readonly quit: () => void;
  readonly repaint: () => void;
  readonly suspend: () => void;
  readonly notify: (text: string, tone: 'ok' | 'warning') => void;
  /** The screen as plain text. */
  readonly text: () => string;
  readonly dispatch: (action: Action) => void;
};

/** What an action asks of the world, once the reducer has been through. */
export function perform(action: Action, before: UiState, after: UiState, host: Host, tools: ScreenTools): void {
  if (host.mode === 'replay' && (before.paused === undefined) !== (after.paused === undefined))
    host.hold?.(after.paused !== undefined);
  if (action.kind === 'quit' || action.kind === 'repaint' || action.kind === 'suspend') tools[action.kind]();
  else if (action.kind === 'sampleNow') host.sampleNow();
  else if (action.kind === 'interval') {
    if (host.mode === 'replay') changeSpeed(host, action.by, tools);
    else changeInterval(next(intervals, host.intervalSeconds, action.by), host, tools);
  } else if (action.kind === 'window') host.monitor.setWindow(after.windowSeconds);
  else if (action.kind === 'submit') submit(before, host, tools);
  else if (action.kind === 'write') tell(host.writeSample(before.paused ?? host.monitor.newest, tools.text()), tools);
  else if (action.kind === 'copy') tell(host.copy(configLines(after, host)?.join('\n') ?? tools.text()), tools);
  else if (action.kind === 'record') tell(host.toggleRecording(), tools);
  else if (action.kind === 'report') writeReport(host, tools);
}

/** The lines for the config file that the open page shows, if it shows any. */
function configLines(state: UiState, host: Host): readonly string[] | undefined {
  if (state.overlay.kind === 'view') return linesToSave(state, host);
  if (state.overlay.kind !== 'metrics') return undefined;
  const { rows, cursor } = familyRows(host.metricPages(state.paused), state);
  return rows[cursor] && familyConfig(rows[cursor]);
}

const intervals: readonly number[] = [0.5, 1, 2, 5, 10, 30];

const speeds: readonly number[] = [0.5, 1, 2, 5, 10, 30, 60];

/** The next of the usual steps; at either end it stays. */
function next(steps: readonly number[], now: number, by: 1 | -1): number {
  return (by > 0 ? steps.find((one) => one > now) : steps.findLast((one) => one < now)) ?? now;
}

function changeSpeed(host: Host, by: 1 | -1, tools: ScreenTools): void {
  const speed = next(speeds, host.replay?.speed ?? 1, by);
  host.setSpeed?.(speed);
  tools.notify(`speed x${speedText(speed)}`, 'ok');
}

function changeInterval(seconds: number, host: Host, tools: ScreenTools): void {
  host.setInterval(seconds);
  tools.notify(`interval ${seconds} s`, 'ok');
}

function submit({ overlay }: UiState, host: Host, tools: ScreenTools): void {
  if (overlay.kind !== 'prompt') return;
  const text = overlay.text.trim();
  const seconds = intervalOf(text);
  if (overlay.ask === 'interval' && seconds !== undefined) changeInterval(seconds, host, tools);
  if (overlay.ask === 'mark') {
    const name = text === '' ? 'mark' : text;
    host.mark(name);
    tools.notify(`marked: ${name}`, 'ok');
  }
}

function writeReport(host: Host, tools: ScreenTools): void {
  tools.notify('writing the report ...', 'ok');
  tell(host.writeReport(), tools);
}

function tell(answer: Promise<string>, tools: ScreenTools): void {
  answer.then(
    (text) => tools.notify(text, 'ok'),
    (error: unknown) => tools.notify(errorMessage(error), 'warning'),
  );
}
