import { expect, test } from 'vitest';
import { startTimeMs } from '../../lab/samples/samples.ts';
import { type LineStats, mergeLineStats, toLineStats, toLogLine } from '../../src/logs/line-stats.ts';
import { matchLogPattern } from '../../src/logs/patterns/match-pattern.ts';
import { toLineCounts } from '../../src/logs/slow-requests.ts';
import { createMonitor, screenOptions } from '../../src/model/monitor.ts';
import { areLinesUsual } from '../../src/model/summary/usual-lines.ts';
import { clientsDiagnostic } from '../../src/tools/diagnostics/clients.ts';
import { simulateFieldCluster } from '../model/field-cluster.ts';
import { makeFakeContext, runToCompletion } from '../tools/diagnostics/fake-context.ts';
import { makeLogLine, makeTempDirectory } from '../tools/diagnostics/log-files.ts';

const message = 'apply request took too long';
const pattern = matchLogPattern(toLogLine(message)) ?? expect.fail();
const monitor = createMonitor(screenOptions);
// One slow apply every ten seconds.
const page = () => ({ etcd_server_slow_apply_total: 120 });
for (const sample of simulateFieldCluster({ disk: 'shared', uptime: 1200, seconds: 2, page })) monitor.push(sample);

const log = (count: number, everySeconds: number, took = 0.2, secondsAgo = 0) =>
  Array.from({ length: count }, (_, index) =>
    toLineStats(toLogLine(message, startTimeMs - 1000 * (secondsAgo + index * everySeconds)), took),
  );
const merge = (lines: readonly LineStats[]) => lines.reduce((all, line) => mergeLineStats(all, line));
const day = log(8640, 10);

test.each([
  ['nothing else', [], true],
  ['a stall hours ago', log(1, 1, 3, 10_000), true],
  ['a recent stall', log(1, 1, 3, 100), false],
  ['five minutes at ten times the rate', log(300, 1), false],
])('a day of slow applies at the usual rate, and %s', (_, others, isUsual) => {
  expect(areLinesUsual(toLineCounts(pattern, merge([...day, ...others])), monitor.latest)).toBe(isUsual);
});

test('no line is usual without metrics', () => {
  expect(areLinesUsual(toLineCounts(pattern, merge(day)), undefined)).toBe(false);
});

test.each([
  [10, 'ok'],
  [0.5, 'warning'],
])('with a slow request every %f s, the verdict of diagnose clients is %s', async (everySeconds, verdict) => {
  const lines = Array.from({ length: 300 }, (_, index) => {
    const ts = new Date(startTimeMs - 1000 * (300 - index) * everySeconds).toISOString();
    return makeLogLine(0, message, { ts, took: '200ms', request: 'put:<key:"/registry/pods/a/b" >' }, 'warn');
  });
  const files = [makeTempDirectory({ 'etcd.log': lines.join('') })];
  const context = { ...makeFakeContext(monitor.latest ?? expect.fail()), log: { files } };
  expect((await runToCompletion(clientsDiagnostic, context)).result?.verdict).toBe(verdict);
});
