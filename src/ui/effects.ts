import { errorMessage } from '../text/errors.ts';
import { formatSpeed } from './header/freshness.ts';
import type { Host, Playback } from './host.ts';
import type { KeyContext } from './keys/key.ts';
import type { UiAction } from './reduce/action.ts';
import { parseTypedInterval } from './reduce/prompt.ts';
import { getOpenOverlay } from './registry.ts';
import type { UiState } from './state.ts';

/** The operations that effects can perform on the screen itself. */
export type ScreenTools = {
  readonly quit: () => void;
  readonly repaint: () => void;
  readonly suspend: () => void;
  readonly notify: (text: string, tone: 'ok' | 'warning') => void;
  readonly renderText: () => string;
};

/** Performs the side effects of an action after the reducer has run. */
export function performEffects(action: UiAction, context: KeyContext, after: UiState, tools: ScreenTools): void {
  const { state: before, host } = context;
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
    notifyResult(host.copy(getOpenOverlay(before)?.record.copy?.(context)?.join('\n') ?? tools.renderText()), tools);
  else if (action.kind === 'record') notifyResult(host.toggleRecording(), tools);
  else if (action.kind === 'report') writeReport(host, tools);
}

function controlPlayback({ kind }: UiAction, before: UiState, after: UiState, playback: Playback): void {
  if (after.jumpRequest && after.jumpRequest !== before.jumpRequest) playback.jump(after.jumpRequest);
  if (after.paused === before.paused) return;
  if (after.paused !== undefined) playback.pauseAt(after.paused);
  else playback.resume(kind === 'live' || kind === 'end' ? 'playhead' : 'shown');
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

function submitPrompt({ prompt }: UiState, host: Host, tools: ScreenTools): void {
  if (prompt === undefined) return;
  const text = prompt.text.trim();
  const seconds = parseTypedInterval(text);
  if (prompt.purpose === 'interval' && seconds !== undefined) changeInterval(seconds, host, tools);
  if (prompt.purpose === 'mark') {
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
