import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { keepDataInMemory } from './data-in-memory.ts';
import type { GalleryFault } from './faults/catalogue.ts';
import { buildIfOlder } from './fresh-build.ts';
import { type GalleryOptions, galleryOptions } from './gallery/options.ts';
import { type Played, playState } from './gallery/play-state.ts';
import { type Result, timesPage } from './gallery/times.ts';
import { screenOf, screenSvg } from './picture/screen-svg.ts';
import { parseOrExit, say, step } from './steps.ts';

// Injects faults into real clusters and takes screenshots of `etcdoc top` at each terminal size:
// STATE-SIZE.svg during the fault, and STATE-after-SIZE.svg a minute after recovery.
// times.md shows how soon the headline was correct. Slow disks need strace.
// gallery.ts [STATE...] --out DIR [--sizes 80x24,...] [--runs N] [--calm SECONDS] [--light] [--record]
// --record also saves STATE.ndjson.gz. test/fixtures/gallery has these for states without a recorded incident.

keepDataInMemory();
const options = parseOrExit('gallery', () => galleryOptions(process.argv.slice(2)));
await buildIfOlder();
mkdirSync(options.directory, { recursive: true });
const results: Result[] = [];
for (const fault of options.faults) {
  results.push(await repeatFault(fault, options));
  // Written after each fault, so that an interrupted run keeps its results.
  writeFileSync(join(options.directory, 'times.md'), timesPage(results));
}
const failed = results.filter(({ failure }) => failure !== undefined);
say(`wrote ${join(options.directory, 'times.md')}`);
process.exit(failed.length > 0 ? 1 : 0);

async function repeatFault(
  fault: GalleryFault,
  { sizes, directory, runs, calmSeconds, ground, record }: GalleryOptions,
): Promise<Result> {
  const { name, description } = fault;
  const plays: Played[] = [];
  try {
    for (let run = 1; run <= runs; run += 1) {
      const draw: Parameters<typeof playState>[1]['draw'] = (terminal, { columns, rows }, phase) => {
        const file = `${name}${phase === 'after' ? '-after' : ''}-${columns}x${rows}.svg`;
        const appearance = { title: `etcdoc top: ${description}`, ground };
        writeFileSync(join(directory, file), screenSvg(screenOf(terminal, columns, rows), appearance));
      };
      // Only the first run takes screenshots. Later runs just repeat the timing.
      const recording = record && run === 1 ? join(directory, `${name}.ndjson.gz`) : undefined;
      const runOptions = { sizes: run === 1 ? sizes : [], calmSeconds, ground, draw, recording };
      plays.push(await step(`${name}, run ${run} of ${runs}: ${description}`, () => playState(fault, runOptions)));
    }
    return { name, description, plays };
  } catch (error) {
    const failure = error instanceof Error ? (error.message.split('\n')[0] ?? '') : String(error);
    say(`${name}: ${failure}`);
    return { name, description, plays, failure };
  }
}
