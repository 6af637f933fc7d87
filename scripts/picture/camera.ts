import { sleep } from '../../test/lab/wait.ts';
import type { Terminal } from '../../test/terminal/terminal.ts';
import type { Screen } from './canvas.ts';
import { captureScreen } from './screen-svg.ts';
import { extractHeadline, type Size } from './top.ts';

/** `seconds` is how long the animation shows the frame. */
export type Frame = { readonly headline: string; readonly screen: Screen; readonly seconds: number };

export type Camera = {
  readonly frames: readonly Frame[];
  /** Resolves with all frames. */
  readonly stop: () => Promise<readonly Frame[]>;
};

/** The refresh interval of `top`. */
const captureIntervalMs = 2_000;
/** A frame with a new headline is shown longer, so that it can be read. */
const defaultFrameSeconds = 0.6;
const newHeadlineSeconds = 3;

/** Captures a frame every two seconds until stopped. */
export function startCamera(terminal: Terminal, { columns, rows }: Size): Camera {
  const frames: Frame[] = [];
  let stopped = false;
  const run = async () => {
    while (!stopped) {
      const headline = extractHeadline(await terminal.until(() => true, 'a whole frame'));
      const isNew = headline !== frames.at(-1)?.headline;
      frames.push({
        headline,
        screen: captureScreen(terminal, columns, rows),
        seconds: isNew ? newHeadlineSeconds : defaultFrameSeconds,
      });
      await sleep(captureIntervalMs);
    }
    return frames;
  };
  const running = run();
  return {
    frames,
    stop: () => {
      stopped = true;
      return running;
    },
  };
}
