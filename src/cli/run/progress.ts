import { clean } from '../../text/clean.ts';
import { fitText } from '../../text/width.ts';
import { formatBytes, formatDuration } from '../../util/format.ts';
import { formatDayTime } from '../../util/time.ts';
import { isOutputFile } from '../process/standard-output.ts';
import { isTerminalStalled } from '../process/terminal-output.ts';

/** A line that is unchanged for this long also shows the elapsed time. */
const unchangedSeconds = 2;

/** A self-overwriting progress line on stderr. Does nothing unless stderr is a terminal. */
export function openProgress() {
  const { stderr } = process;
  const isEnabled = stderr.isTTY && process.env.TERM !== 'dumb';
  // A terminal without a size reports 0 columns.
  const getWidth = () => Math.max(1, (stderr.columns || 80) - 1);
  let current: { readonly text: string; readonly timer: NodeJS.Timeout } | undefined;
  let isVisible = false;
  const draw = (text: string) => {
    if (!isEnabled || isTerminalStalled()) return;
    isVisible = true;
    stderr.write(`\r${fitText(clean(text), getWidth())}`);
  };
  const show = (text: string) => {
    if (!isEnabled || text === current?.text) return;
    clearInterval(current?.timer);
    const since = performance.now();
    const addTime = () => {
      const seconds = Math.round((performance.now() - since) / 1000);
      if (seconds >= unchangedSeconds)
        draw(`${fitText(clean(text), getWidth() - 8).trimEnd()} (${formatDuration(seconds)})`);
    };
    current = { text, timer: setInterval(addTime, 1000).unref() };
    draw(text);
  };
  const clear = () => {
    clearInterval(current?.timer);
    current = undefined;
    if (isVisible) stderr.write(`\r${' '.repeat(getWidth())}\r`);
    isVisible = false;
  };
  return {
    show,
    /** Like `show`, but never adds the elapsed time. */
    showState: draw,
    /** Like `show`, but prints a line if there is no terminal. */
    announce: (text: string) => (isEnabled ? show(text) : void stderr.write(`${clean(text)}\n`)),
    trackRead: (path: string) => (bytes: number) => show(`reading ${path}: ${formatBytes(bytes)} ...`),
    trackRecording: (at: number) => show(`reading the recording: ${formatDayTime(at)} ...`),
    clear,
    /** Call this before each write to stdout, which can reach the same terminal through a pipe. */
    clearBeforeOutput: () => {
      if (isVisible && !isOutputFile()) clear();
    },
  };
}

/** Counts down the window, then shows `label` if sampling is extended. */
export function openCheckProgress(windowSeconds: number, label: string, total = 2) {
  const { show, clear } = openProgress();
  const endsAt = performance.now() + windowSeconds * 1000;
  let samples = 0;
  let isExtended = false;
  const update = () => {
    if (samples >= total && !isExtended) return;
    const secondsLeft = Math.max(0, Math.ceil((endsAt - performance.now()) / 1000));
    const timeLeft = secondsLeft > 0 ? `, ${secondsLeft} s left` : '';
    show(samples < total ? `measuring: sample ${samples + 1} of ${total}${timeLeft} ...` : `watching ${label} ...`);
  };
  update();
  const timer = setInterval(update, 500);
  return {
    onSample: (count: number, extended: boolean) => {
      samples = count;
      isExtended = extended;
      update();
    },
    end: () => {
      clearInterval(timer);
      clear();
    },
  };
}
