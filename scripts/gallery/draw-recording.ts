import { writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { getDiagnosis } from '../../src/model/summary/diagnosis.ts';
import { captureMonitor, replayRecording } from '../picture/recorded-screen.ts';
import { renderScreenSvg } from '../picture/screen-svg.ts';
import { formatPictureName, type GalleryOptions } from './options.ts';

/** Draws each state of a recording, at the end of the longest time that the state lasted. */
export async function drawRecording(file: string, { looks, directory }: GalleryOptions): Promise<void> {
  const name = basename(file).replace(/\.ndjson(\.gz)?$/, '');
  const stateByTime = await pickMoments(file);
  for await (const { monitor, view } of replayRecording(file)) {
    const state = stateByTime.get(view.at);
    if (state === undefined) continue;
    for (const look of looks) {
      const { screen } = await captureMonitor(monitor, look.size, look.theme);
      const svg = renderScreenSvg(screen, { title: `etcdoc top: ${name}, ${state}`, theme: look.theme });
      writeFileSync(join(directory, formatPictureName(`${name}-${state}`, look)), svg);
    }
  }
}

/** Returns states such as `at-risk` or `maintenance-wait`, by the time of the sample to draw. */
async function pickMoments(file: string): Promise<Map<number, string>> {
  const longest = new Map<string, { samples: number; at: number }>();
  let [previous, samples] = ['', 0];
  for await (const { view } of replayRecording(file)) {
    const { badge, goOn } = getDiagnosis(view);
    const state = `${badge.label} ${goOn?.word ?? ''}`.trim().toLowerCase().replaceAll(' ', '-');
    samples = state === previous ? samples + 1 : 1;
    previous = state;
    // The first sample of every recording is in the unknown state.
    if (samples > (longest.get(state)?.samples ?? 1)) longest.set(state, { samples, at: view.at });
  }
  return new Map([...longest].map(([state, { at }]) => [at, state]));
}
