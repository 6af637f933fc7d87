import { Writable } from 'node:stream';
import { render } from 'ink';
import { measureRetainedBytes } from '../../lab/program/retained-bytes.ts';
import { makeFakeHost } from '../../lab/samples/screen-host.ts';
import { readSamples } from '../../src/collector/recording/read-samples.ts';
import { createMonitor } from '../../src/model/monitor.ts';
import type { ClusterSample } from '../../src/model/sample/sample.ts';
import { App } from '../../src/ui/app.tsx';
import { createScreen } from '../../src/ui/screen.ts';
import { initialState } from '../../src/ui/state.ts';

/**
 * Runs the whole screen in a separate process, feeds it samples without waiting for the poll interval, and prints the
 * heap size after each given number of refreshes.
 * Usage: refreshes RECORDING COUNT...
 */
const [recording = '', ...counts] = process.argv.slice(2);
const [columns, rows] = [120, 40];
const historyCapacity = 3 * 120;

let frames = 0;
const stdout = Object.assign(
  new Writable({
    write(chunk: Buffer, _, done) {
      // Ignore the short escape sequences that Ink writes before and after each frame.
      if (chunk.length > 20) frames += 1;
      done();
    },
  }),
  { columns, rows, isTTY: true },
) as unknown as NodeJS.WriteStream;

const samples: ClusterSample[] = [];
for await (const sample of readSamples(recording)) samples.push(sample);
const monitor = createMonitor({ windowSeconds: 60, memberSamples: historyCapacity });
const { host, tick } = makeFakeHost(monitor, { now: () => monitor.latest?.at ?? 0 });
const noop = () => undefined;
const screen = createScreen(host, {
  display: { glyphs: 'block', colors: '16' },
  state: initialState,
  columns,
  rows,
  tools: { quit: noop, repaint: noop, suspend: noop, renderText: () => '' },
});
const app = render(<App screen={screen} readsKeys={false} onStart={noop} onResize={noop} />, {
  stdout,
  interactive: true,
  incrementalRendering: true,
  patchConsole: false,
  maxFps: 1000,
});

/**
 * Loops over the recording. Each pass shifts the times by the recording's length, and leaves the counters unchanged.
 */
function getLoopedSample(number: number): ClusterSample {
  const sample = samples[number % samples.length];
  const [first, last] = [samples[0], samples.at(-1)];
  if (!sample || !first || !last) throw new Error('the recording is empty');
  const shiftMs = Math.floor(number / samples.length) * (last.mono - first.mono + 2000);
  const members = sample.members.map(({ metrics, ...member }) => ({
    ...member,
    metrics: metrics && { ...metrics, mono: metrics.mono + shiftMs },
  }));
  return { ...sample, at: sample.at + shiftMs, mono: sample.mono + shiftMs, members };
}

const measurements: { refreshes: number; frames: number; bytes: number }[] = [];
for (let number = 0, next = 0; next < counts.length; number += 1) {
  monitor.push(getLoopedSample(number));
  tick();
  // Let Ink draw the frame, which it does asynchronously and at most once per millisecond.
  await new Promise((resolve) => setTimeout(resolve, 1));
  if (number + 1 < Number(counts[next])) continue;
  measurements.push({ refreshes: number + 1, frames, bytes: measureRetainedBytes() });
  next += 1;
}
app.unmount();
process.stdout.write(JSON.stringify(measurements));
process.exit();
