import { clean } from '../../text/clean.ts';
import { fit } from '../../text/width.ts';

/** One line on stderr that is written over, when that is a terminal; nothing elsewhere. */
export function openProgress() {
  const { stderr } = process;
  const isShown = stderr.isTTY && process.env.TERM !== 'dumb';
  const columns = () => Math.max(1, (stderr.columns ?? 80) - 1);
  let shown = false;
  return {
    show: (text: string) => {
      if (!isShown) return;
      shown = true;
      stderr.write(`\r${fit(clean(text), columns())}`);
    },
    clear: () => {
      if (shown) stderr.write(`\r${' '.repeat(columns())}\r`);
      shown = false;
    },
  };
}

/** Counts the window down, then says what is `watched` for longer. */
export function openCheckProgress(windowSeconds: number, watched: string, wanted = 2) {
  const { show, clear } = openProgress();
  const ends = performance.now() + windowSeconds * 1000;
  let samples = 0;
  let watches = false;
  const update = () => {
    if (samples >= wanted && !watches) return;
    const left = Math.max(0, Math.ceil((ends - performance.now()) / 1000));
    const timeLeft = left > 0 ? `, ${left} s left` : '';
    show(samples < wanted ? `measuring: sample ${samples + 1} of ${wanted}${timeLeft} ...` : `watching ${watched} ...`);
  };
  update();
  const timer = setInterval(update, 500);
  return {
    taken: (count: number, isWatched: boolean) => {
      samples = count;
      watches = isWatched;
      update();
    },
    end: () => {
      clearInterval(timer);
      clear();
    },
  };
}
