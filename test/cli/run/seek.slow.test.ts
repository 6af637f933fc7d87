import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, onTestFinished, test } from 'vitest';
import { readSamples } from '../../../src/collector/recording/read-samples.ts';
import { formatRecording } from '../../../src/collector/recording/recorder.ts';
import { shiftSampleClock } from '../../../src/model/history/store/elapsed-time.ts';
import { createMonitor, screenOptions } from '../../../src/model/monitor.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';
import { renderScreenText } from '../../../src/ui/dashboard.tsx';
import { formatClock, hourMs } from '../../../src/util/time.ts';
import { renderReplayScreen } from '../../ui/replay/replay.ts';
import { openReplayScreen } from './replay-screen.ts';

const recording = 'test/fixtures/recordings/maintenance/node-maintenance.ndjson.gz';
const samples = await Array.fromAsync(readSamples(recording));
const getTime = (number: number): number => samples.at(number)?.at ?? 0;
const getClock = (number: number): string => formatClock(getTime(number));
const shortHistory = { ...screenOptions, memberSamples: 30 };

function writeRecording(content: readonly ClusterSample[]): string {
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-seek-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const path = join(directory, 'recording.ndjson');
  writeFileSync(path, formatRecording(content));
  return path;
}

test.each([
  ['that fits the history', 0],
  ['whose clock was set back', -hourMs],
])('in a recording %s, a seek gives the same screen as playing', async (_, stepMs) => {
  const content = samples.slice(0, 140).map((sample, number) => shiftSampleClock(sample, number < 80 ? 0 : stepMs));
  const numbers = await fc.sample(fc.nat(138), { numRuns: 10 });
  const clocks = content.map(({ at }) => formatClock(at));
  const targets = numbers.map((number) => clocks.lastIndexOf(clocks[number] ?? ''));
  const dropFooter = (text: string) => text.trimEnd().split('\n').slice(0, -1);
  const monitor = createMonitor(screenOptions);
  const expected = content.map((sample, number) => {
    monitor.push(sample);
    return targets.includes(number) && dropFooter(renderReplayScreen(monitor, 120, 40, { windowSeconds: 60 }));
  });
  const replay = await openReplayScreen(writeRecording(content), { speed: 1, getPace: () => 0 });
  for (const number of targets) {
    replay.jump(clocks[number] ?? '');
    replay.press('space');
    await replay.untilShown(content[number]?.at);
    expect(dropFooter(renderScreenText(replay.screen.frame()))).toEqual(expected[number]);
  }
  expect(replay.recorded).toEqual(content.slice(0, Math.max(...targets) + 1).map(({ at }) => at));
});

test('a seek to a sample that has left the history, or lost most of its past, reads the recording again', async () => {
  const monitor = createMonitor(shortHistory);
  const views = samples.slice(0, 91).map(monitor.push);
  const replay = await openReplayScreen(recording, { monitorOptions: shortHistory });
  for (const number of [80, 72, 20, 90]) {
    replay.jump(getClock(number));
    await replay.untilShown(getTime(number));
    expect(replay.player.shownMonitor.viewAt(number)).toEqual(views[number]);
  }
  expect(replay.recorded).toEqual(views.map(({ at }) => at));
});

test.each(['space', 'esc'])('steps reach the end, and %s plays on from an earlier sample', async (key) => {
  const { press, player, screen, until, untilShown } = await openReplayScreen(writeRecording(samples.slice(0, 25)));
  press('}', '}', ']');
  await untilShown(getTime(21));
  press('}');
  await until(() => player.status.ended);
  press(']');
  expect(screen.frame().state).toMatchObject({ paused: 24, message: { text: ']: this is the newest sample' } });
  press('{', 'L');
  expect(screen.frame().view?.at).toBe(getTime(24));
  press('{', '+', key);
  expect(player.status).toEqual({ speed: 0.5, ended: false });
  const shown = new Set<number | undefined>();
  player.setSpeed(1000);
  await until(() => shown.add(screen.frame().view?.at) && player.status.ended);
  expect([...shown]).toEqual(samples.slice(14, 25).map(({ at }) => at));
});

test('the speed sets the time between samples', async () => {
  const started = performance.now();
  await (await openReplayScreen(recording, { speed: 20 })).untilShown(getTime(3));
  expect(performance.now() - started).toBeGreaterThan((getTime(3) - getTime(0)) / 21);
});

test('a duration counts from the time shown, and a time outside the recording does not move the replay', async () => {
  const replay = await openReplayScreen(recording);
  for (const [time, number] of [
    ['+41', 20],
    ['-9s', 15],
    ['-9s', 10],
  ] as const) {
    replay.jump(time);
    await replay.untilShown(getTime(number));
  }
  for (const time of ['19:00', '21:00', '-1h', '+1h']) {
    replay.jump(time);
    expect(await replay.untilMessage()).toBe(`${time} is outside the recording (2026-12-22 19:03:45 to 19:09:26 UTC)`);
    expect(replay.getClock()).toBe(getClock(10));
  }
});

test.each([-hourMs, hourMs])('--at %i ms from a short recording gets a message', async (ms) => {
  const replay = await openReplayScreen(writeRecording(samples.slice(0, 3)), { at: getTime(0) + ms });
  expect(await replay.untilMessage()).toContain('is outside the recording');
});

test.each([
  [false, 'a pipe cannot be read again'],
  [true, 'the file was changed or deleted'],
])('with canReread %s, a seek stops at the oldest sample because %s', async (canReread, reason) => {
  const path = writeRecording(samples.slice(0, 40));
  const replay = await openReplayScreen(path, { canReread, monitorOptions: shortHistory });
  replay.jump(getClock(30));
  await replay.untilShown(getTime(30));
  rmSync(path);
  replay.jump(getClock(2));
  expect(await replay.untilMessage()).toContain(reason);
  expect(replay.getClock()).toBe(getClock(21));
});

test('a distant time is shown before its history is loaded, and another jump cancels the loading', async () => {
  const replay = await openReplayScreen('test/fixtures/recordings/maintenance/maintenance-hour.ndjson.gz');
  const start = replay.screen.frame().view?.at ?? 0;
  replay.jump('07:00:30');
  await replay.until(() => replay.player.status.seek?.hasPreview);
  expect(replay.getClock()).toMatch(/^07:00:[23]/);
  expect(renderScreenText(replay.screen.frame())).toContain('loading history');
  replay.jump(formatClock(start));
  await replay.untilShown(start);
  expect(replay.recorded.length).toBeLessThan(10);
});
