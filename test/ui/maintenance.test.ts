import { expect, test } from 'vitest';
import { createMonitor } from '../../src/model/monitor.ts';
import type { ClusterSample } from '../../src/model/sample/sample.ts';
import { width } from '../../src/text/width.ts';
import { type Frame, frameOf } from '../../src/ui/frame.ts';
import { plainText } from '../../src/ui/frame-lines.ts';
import { initialState } from '../../src/ui/state.ts';
import { hourUntil, wallAt } from '../model/maintenance/hour.ts';
import { linesOf } from './drawn.ts';
import { hostOf } from './host.ts';

function framesOf(samples: readonly ClusterSample[], lateMs = 0): (columns: number, rows: number) => Frame {
  const monitor = createMonitor({ windowSeconds: 60 });
  for (const sample of samples) monitor.push(sample);
  const { host } = hostOf(monitor, { now: () => (monitor.latest?.at ?? 0) + lateMs });
  return (columns, rows) => frameOf(host, initialState, { glyphs: 'braille', colors: '256' }, columns, rows);
}

const rebooting = framesOf(hourUntil(270));

test.each([
  [80, 24],
  [120, 40],
])('a planned reboot at %ix%i has nothing red', async (columns, rows) => {
  const lines = linesOf(rebooting(columns, rows));
  expect(lines.slice(0, 2).map(([first]) => first?.tone)).toEqual(['badge-planned', 'badge-warning']);
  expect(lines.flat().filter(({ tone }) => tone === 'critical' || tone === 'warning')).toEqual([]);
  await expect(`${plainText(rebooting(columns, rows))}\n`).toMatchFileSnapshot(
    `goldens/maintenance-${columns}x${rows}.txt`,
  );
});

test('WAIT is there at every size, and each line is as wide as the screen', () => {
  for (let columns = 36; columns <= 220; columns += 7)
    for (const rows of [5, 6, 9, 12, 24, 50]) {
      const frame = rebooting(columns, rows);
      expect(plainText(frame)).toContain('WAIT');
      expect(linesOf(frame).map((line) => width(line.map(({ text }) => text).join('')))).toEqual(
        new Array(rows).fill(columns),
      );
    }
});

test('line 1 stays a whole sentence where the other reboot has no room', () => {
  expect(plainText(rebooting(72, 24))).toMatch(/^ MAINTENANCE +c is rebooting as planned, down for 40s +live/);
});

test('a member whose node was not found says so, without a cut', () => {
  const nodeProblem = "no node has this member's name, and it has no unique address to search for";
  const samples = hourUntil(60).map((sample) => ({
    ...sample,
    members: sample.members.map((one) => (one.name === 'c' ? { ...one, node: undefined, nodeProblem } : one)),
  }));
  expect(plainText(framesOf(samples)(80, 24))).toMatch(/^● c +next; its node is unknown *$/m);
});

test('GO ends when no samples come any more', () => {
  expect(plainText(framesOf(hourUntil(180))(80, 24))).toMatch(/^ GO +c is next/m);
  expect(plainText(framesOf(hourUntil(180), 60_000)(80, 24))).toMatch(/^ WAIT +The last sample is stale/m);
});

test('steps and the words of a person are marks on the chart', () => {
  const at = wallAt(170);
  const samples = hourUntil(180).map((sample) =>
    sample.at === at ? { ...sample, marks: [{ at, text: '再起動' }] } : sample,
  );
  const text = plainText(framesOf(samples)(120, 40));
  expect(text).toContain('再起動 ╷');
  expect(text).toContain('b cordoned ╷');
});
