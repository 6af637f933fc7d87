import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { readSamples } from '../../../src/collector/recording/read-samples.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import { renderReplayScreen } from './replay.ts';

const recording = join(import.meta.dirname, '../../fixtures/recordings/maintenance/maintenance-hour.ndjson.gz');
const time = (clock: string) => Date.parse(`2026-12-17T${clock}:00Z`);

/** Five minutes of an idle, real Kubernetes cluster at 80x24, with one frame every two seconds. */
const frames: string[][] = [];

beforeAll(async () => {
  const monitor = createMonitor({ windowSeconds: 60 });
  for await (const sample of readSamples(recording)) {
    if (sample.at > time('07:55')) break;
    if (sample.at < time('07:40')) continue;
    monitor.push(sample);
    if (sample.at <= time('07:50')) continue;
    frames.push(renderReplayScreen(monitor, 80, 24, { windowSeconds: 60 }).split('\n'));
  }
  expect(frames.length).toBeGreaterThan(140);
});

/** Charts are drawn with lines and blocks. */
const chartGlyphs = /[\u2500-\u259f]/g;
const figure = /(?<![\w-])\d[\d.,:]*( ?(ms|[smhkGM%])(?=\s|$))?/g;

describe('over five quiet minutes', () => {
  test('no word changes and none moves to another line', () => {
    const words = frames.map((lines) =>
      lines.map((line) => line.replace(chartGlyphs, ' ').replace(figure, '#').replace(/\s+/g, ' ').trim()),
    );
    expect(words.filter((lines) => lines.join('\n') !== words[0]?.join('\n'))).toEqual([]);
  });

  test('no value changes its column', () => {
    const ends = frames.map((lines) =>
      lines.map((line) => Array.from(line.matchAll(/\S(?=\s|$)/g), ({ index }) => index)),
    );
    const table = ends.map((lines) => lines.slice(4, 7).map((at) => at.filter((index) => index > 66)));
    expect(table.filter((lines) => JSON.stringify(lines) !== JSON.stringify(table[0]))).toEqual([]);
  });

  // When a column is full, all columns shift by one. The scale of the sparklines is then fitted again, which can
  // move a bar by `maxSteps`. Past columns never change otherwise.
  test.each([
    ['sparklines', 4, 7, 21, 32, 9, 1],
    ['chart', 11, 15, 12, 80, 0, 0],
  ])(
    'only the newest column of the %s changes until a new one begins',
    (_, top, bottom, left, right, minMoves, maxSteps) => {
      const charts = frames.map((lines) => lines.slice(top, bottom).map((line) => line.padEnd(80).slice(left, right)));
      const without = (rows: readonly string[], from: number, to: number) => rows.map((row) => row.slice(from, to));
      const width = right - left;
      let moves = 0;
      for (const [index, next] of charts.entries()) {
        const before = charts[index - 1];
        if (before === undefined) continue;
        const stays = JSON.stringify(without(before, 0, width - 1)) === JSON.stringify(without(next, 0, width - 1));
        if (stays) continue;
        moves += 1;
        const [now, shifted] = [without(next, 0, width - 2).join(''), without(before, 1, width - 1).join('')];
        const steps = [...now].map((_, column) => Math.abs(now.charCodeAt(column) - shifted.charCodeAt(column)));
        expect(Math.max(...steps), `${now}\n${shifted}`).toBeLessThanOrEqual(maxSteps);
      }
      // A column covers at least five seconds.
      expect(moves).toBeGreaterThanOrEqual(minMoves);
      expect(moves).toBeLessThanOrEqual(61);
    },
  );
});
