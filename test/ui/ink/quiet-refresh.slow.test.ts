import { Writable } from 'node:stream';
import { expect, test } from 'vitest';
import { makeFakeHost } from '../../../lab/samples/screen-host.ts';
import { readSamples } from '../../../src/collector/recording/read-samples.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import { createScreen } from '../../../src/ui/screen.ts';
import { initialState } from '../../../src/ui/state.ts';
import { median } from '../../../src/util/math.ts';
import { bundleInk } from './bundled-ink.ts';

const [columns, rows] = [80, 24];
const noop = () => undefined;

test('a refresh of a quiet cluster at 80x24 takes fewer than 800 bytes', async () => {
  const { render, createElement, App } = await bundleInk();
  let bytes = 0;
  const stdout = Object.assign(
    new Writable({
      write(chunk: Buffer, _, done) {
        bytes += chunk.length;
        done();
      },
    }),
    { columns, rows, isTTY: true },
  ) as unknown as NodeJS.WriteStream;
  const monitor = createMonitor({ windowSeconds: 60, memberSamples: 360 });
  const { host, tick } = makeFakeHost(monitor, { now: () => monitor.latest?.at ?? 0 });
  const display = { glyphs: 'block', colors: '256' } as const;
  const tools = { quit: noop, repaint: noop, suspend: noop, renderText: () => '' };
  const screen = createScreen(host, { display, state: initialState, columns, rows, tools });
  const app = render(createElement(App, { screen, readsKeys: false, onStart: noop, onResize: noop }), {
    stdout,
    interactive: true,
    incrementalRendering: true,
    patchConsole: false,
  });
  const refreshes: number[] = [];
  for await (const sample of readSamples('test/fixtures/recordings/basics/healthy-3.ndjson.gz')) {
    const before = bytes;
    monitor.push(sample);
    tick();
    await app.waitUntilRenderFlush();
    refreshes.push(bytes - before);
  }
  app.unmount();
  // Skip the warm-up: the first frames are full redraws, and the next ones show values for the first time.
  const usual = refreshes.slice(refreshes.length / 2);
  expect(usual.length).toBeGreaterThanOrEqual(10);
  expect(Math.min(...usual)).toBeGreaterThan(0);
  expect(median(usual)).toBeLessThan(800);
});
