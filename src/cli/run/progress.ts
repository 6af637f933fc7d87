import { clean } from '../../text/clean.ts';
import { fitText } from '../../text/width.ts';

/** A self-overwriting progress line on stderr. Does nothing unless stderr is a terminal. */
export function openProgress() {
  const { stderr } = process;
  const isEnabled = stderr.isTTY && process.env.TERM !== 'dumb';
  const columns = () => Math.max(1, (stderr.columns ?? 80) - 1);
  let shown = false;
  return {
    show: (text: string) => {
      if (!isEnabled) return;
      shown = true;
      stderr.write(`\r${fitText(clean(text), columns())}`);
    },
    clear: () => {
      if (shown) stderr.write(`\r${' '.repeat(columns())}\r`);
      shown = false;
    },
  };
}

/** Counts down the window, then shows `watched` if sampling is extended. */
export function openCheckProgress(windowSeconds: number, watched: string, total = 2) {
  const { show, clear } = openProgress();
  const endsAt = performance.now() + windowSeconds * 1000;
  let samples = 0;
  let isExtended = false;
  const update = () => {
    if (samples >= total && !isExtended) return;
    const left = Math.max(0, Math.ceil((endsAt - performance.now()) / 1000));
    const timeLeft = left > 0 ? `, ${left} s left` : '';
    show(samples < total ? `measuring: sample ${samples + 1} of ${total}${timeLeft} ...` : `watching ${watched} ...`);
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
