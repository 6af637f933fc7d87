import { expect, test } from 'vitest';
import { makeFakeHost } from '../../lab/samples/screen-host.ts';
import { createMonitor } from '../../src/model/monitor.ts';
import type { ClusterSample } from '../../src/model/sample/sample.ts';
import { renderScreenText } from '../../src/ui/dashboard.tsx';
import { buildFrame, type Frame } from '../../src/ui/frame.ts';
import { initialState } from '../../src/ui/state.ts';
import { simulateReboots, toWallMs } from '../model/maintenance/rolling-reboot.ts';
import { hasTone, renderAnsiScreen } from './render.ts';

function createFrameBuilder(samples: readonly ClusterSample[], lateMs = 0): (columns: number, rows: number) => Frame {
  const monitor = createMonitor({ windowSeconds: 60 });
  for (const sample of samples) monitor.push(sample);
  const { host } = makeFakeHost(monitor, { now: () => (monitor.latest?.at ?? 0) + lateMs });
  return (columns, rows) => buildFrame(host, initialState, { glyphs: 'block', colors: '256' }, columns, rows);
}

const rebooting = createFrameBuilder(simulateReboots(270));

test.each([
  [80, 24],
  [100, 15],
  [120, 40],
])('a planned reboot at %ix%i has nothing red', async (columns, rows) => {
  const screen = renderAnsiScreen(rebooting(columns, rows));
  const [first = '', second = ''] = screen.split('\n');
  expect([hasTone(first, 'badge-planned'), hasTone(second, 'badge-caution')]).toEqual([true, true]);
  expect([hasTone(screen, 'critical'), hasTone(screen, 'warning')]).toEqual([false, false]);
  await expect(`${renderScreenText(rebooting(columns, rows))}\n`).toMatchFileSnapshot(
    `goldens/maintenance-${columns}x${rows}.txt`,
  );
});

test('shows WAIT at every size, and both sparklines whenever the table is visible', () => {
  for (let columns = 36; columns <= 220; columns += 23)
    for (const rows of [1, 5, 9, 12, 24, 50]) {
      const text = renderScreenText(rebooting(columns, rows));
      expect(text).toContain('WAIT');
      if (columns >= 56 && rows >= 9) expect(text).toMatch(/FSYNC.* p99 .*COMMIT.* p99/);
      if (columns >= 80 && rows >= 9) expect(text).toMatch(/ UP +ETCD/);
    }
});

test('line 1 stays a complete sentence when the other reboot does not fit', () => {
  expect(renderScreenText(rebooting(72, 24))).toMatch(/^ MAINTENANCE +c is rebooting as planned, down for 40s( |$)/m);
});

test("shows the untruncated message when a member's node is not found", () => {
  const nodeProblem = "no node has this member's name, and it has no unique address to search for";
  const samples = simulateReboots(60).map((sample) => ({
    ...sample,
    members: sample.members.map((one) => (one.name === 'c' ? { ...one, node: undefined, nodeProblem } : one)),
  }));
  expect(renderScreenText(createFrameBuilder(samples)(100, 24))).toMatch(/^● c +follower +node unknown /m);
});

test('YES clears when samples stop arriving', () => {
  expect(renderScreenText(createFrameBuilder(simulateReboots(180))(80, 24))).toMatch(/^ Go on\? +YES +.*\bc\b/m);
  expect(renderScreenText(createFrameBuilder(simulateReboots(180), 60_000)(80, 24))).toMatch(
    /^ Go on\? +UNKNOWN +The last sample is stale/m,
  );
});

test('steps and user notes are marks on the chart', () => {
  const at = toWallMs(170);
  const samples = simulateReboots(180).map((sample) =>
    sample.at === at ? { ...sample, marks: [{ at, text: '再起動' }] } : sample,
  );
  const text = renderScreenText(createFrameBuilder(samples)(120, 40));
  expect(text).toContain('再起動 ▴');
  expect(text).toMatch(/b (cordoned|down) ▴/);
});
