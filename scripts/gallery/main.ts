import { mkdirSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { GalleryFault } from '../../lab/faults/catalogue.ts';
import { buildIfStale } from '../build/fresh-build.ts';
import { captureScreen, renderScreenSvg } from '../picture/screen-svg.ts';
import { keepDataInMemory } from '../shared/data-in-memory.ts';
import { parseOrExit, printStatus, step } from '../shared/steps.ts';
import { drawRecording } from './draw-recording.ts';
import { formatPictureName, type GalleryOptions, parseGalleryOptions } from './options.ts';
import { type FaultRun, runGalleryFault } from './run-fault.ts';
import { type FaultResult, renderTimesPage } from './times.ts';

// Injects faults into real clusters and takes screenshots of `etcdoc top` at each terminal size and in each theme:
// FAULT-SIZE-THEME.svg during the fault, and FAULT-after-SIZE-THEME.svg a minute after recovery.
// times.md shows how soon the headline was correct. Slow disks need strace.
// npm run gallery -- [FAULT...] --out DIR [--sizes 80x24,...] [--themes dark,light] [--runs N]
//   [--calm SECONDS] [--record]
// npm run gallery -- [FAULT|FILE...] --replay --out DIR [--sizes 80x24,...] [--themes dark,light]
// --replay needs no cluster. It draws each state of the recorded faults and Kubernetes recordings.
// --record also saves FAULT.ndjson.gz. test/fixtures/recordings/faults has these for faults without a recorded incident.

keepDataInMemory();
const options = parseOrExit('gallery', () => parseGalleryOptions(process.argv.slice(2)));
mkdirSync(options.directory, { recursive: true });
for (const file of options.recordings) await step(basename(file), () => drawRecording(file, options));
if (options.faults.length === 0) process.exit(0);
await buildIfStale();
const results: FaultResult[] = [];
for (const fault of options.faults) {
  results.push(await repeatFault(fault, options));
  // Written after each fault, so that an interrupted run keeps its results.
  writeFileSync(join(options.directory, 'times.md'), renderTimesPage(results));
}
const failed = results.filter(({ failure }) => failure !== undefined);
printStatus(`wrote ${join(options.directory, 'times.md')}`);
process.exit(failed.length > 0 ? 1 : 0);

async function repeatFault(
  fault: GalleryFault,
  { looks, directory, runs, baselineSeconds, record }: GalleryOptions,
): Promise<FaultResult> {
  const { name, description } = fault;
  const completedRuns: FaultRun[] = [];
  try {
    for (let run = 1; run <= runs; run += 1) {
      const draw: Parameters<typeof runGalleryFault>[1]['draw'] = (terminal, look, phase) => {
        const { columns, rows } = look.size;
        const file = formatPictureName(phase === 'after' ? `${name}-after` : name, look);
        const appearance = { title: `etcdoc top: ${description}`, theme: look.theme };
        writeFileSync(join(directory, file), renderScreenSvg(captureScreen(terminal, columns, rows), appearance));
      };
      // Only the first run takes screenshots. Later runs just repeat the timing.
      const recording = record && run === 1 ? join(directory, `${name}.ndjson.gz`) : undefined;
      const runOptions = { looks: run === 1 ? looks : [], baselineSeconds, draw, recording };
      completedRuns.push(
        await step(`${name}, run ${run} of ${runs}: ${description}`, () => runGalleryFault(fault, runOptions)),
      );
    }
    return { name, description, completedRuns };
  } catch (error) {
    const failure = error instanceof Error ? (error.message.split('\n')[0] ?? '') : String(error);
    printStatus(`${name}: ${failure}`);
    return { name, description, completedRuns, failure };
  }
}
