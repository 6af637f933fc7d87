import { sleep } from '../../test/lab/wait.ts';
import type { Terminal } from '../../test/terminal/terminal.ts';
import type { Screen } from './canvas.ts';
import { screenOf } from './screen-svg.ts';
import { headlineOf, type Size } from './top.ts';

/** A screen, and how long a film shows it. */
export type Frame = { readonly headline: string; readonly screen: Screen; readonly seconds: number };

export type Camera = {
  readonly frames: readonly Frame[];
  /** Resolves with all frames. */
  readonly stop: () => Promise<readonly Frame[]>;
};

/** The program draws its figures anew every two seconds. */
const everyMs = 2_000;
/** How long a frame is shown, and one whose headline is new: that must be read. */
const usualSeconds = 0.6;
const readingSeconds = 3;

/** Takes a frame of a terminal every two seconds until it is stopped. */
export function startCamera(terminal: Terminal, { columns, rows }: Size): Camera {
  const frames: Frame[] = [];
  let stopped = false;
  const run = async () => {
    while (!stopped) {
      const headline = headlineOf(await terminal.until(() => true, 'a whole frame'));
      const isNew = headline !== frames.at(-1)?.headline;
      frames.push({
        headline,
        screen: screenOf(terminal, columns, rows),
        seconds: isNew ? readingSeconds : usualSeconds,
      });
      await sleep(everyMs);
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
