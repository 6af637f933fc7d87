import { clean } from '../../text/clean.ts';
import { fitText } from '../../text/width.ts';
import { formatBytes } from '../../util/format.ts';

/** A self-overwriting progress line on stderr. Does nothing unless stderr is a terminal. */
export function openProgress() {
  const { stderr } = process;
  const isEnabled = stderr.isTTY && process.env.TERM !== 'dumb';
  // A terminal without a size reports 0 columns.
  const getWidth = () => Math.max(1, (stderr.columns || 80) - 1);
  let isVisible = false;
  const show = (text: string) => {
    if (!isEnabled) return;
    isVisible = true;
    stderr.write(`\r${fitText(clean(text), getWidth())}`);
  };
  return {
    show,
    /** Like `show`, but prints a line if there is no terminal. */
    announce: (text: string) => (isEnabled ? show(text) : void stderr.write(`${clean(text)}\n`)),
    trackRead: (path: string) => (bytes: number) => show(`reading ${path}: ${formatBytes(bytes)} ...`),
    clear: () => {
      if (isVisible) stderr.write(`\r${' '.repeat(getWidth())}\r`);
      isVisible = false;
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
