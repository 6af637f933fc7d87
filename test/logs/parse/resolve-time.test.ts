import { afterEach, expect, test, vi } from 'vitest';
import type { LogOrigin } from '../../../src/logs/parse/read-entries.ts';
import { parseLogText, slowFsyncLine } from './entries.ts';

afterEach(() => vi.unstubAllEnvs());

function resolveTimes(lines: readonly string[], origin?: LogOrigin) {
  vi.stubEnv('TZ', 'Asia/Shanghai');
  const { entries, notes } = parseLogText(lines.join('\n'), origin);
  const all = entries.flatMap((one) => (one.kind === 'etcd' ? one.line.at : one.at) ?? []);
  return { times: all.map((at) => new Date(at).toISOString().slice(0, 16)), notes };
}

const makeTextLine = (time: string) => `${time}:00.100000 W | wal: sync duration of 2s, expected less than 1s`;
const makeSystemdLine = (time: string) => `${time}:00 cp-1 systemd[1]: Started etcd.`;
const makeOrigin = (day: string): LogOrigin => ({ isLocal: false, changedAt: Date.parse(day) });

test("a time without a zone is UTC in an explicit file, and host time in the host's log", () => {
  expect(resolveTimes([makeTextLine('2025-03-04 12:15')])).toEqual({
    times: ['2025-03-04T12:15'],
    notes: ['Some timestamps have no time zone and are assumed to be UTC.'],
  });
  expect(resolveTimes([makeTextLine('2025-03-04 12:15')], { isLocal: true })).toEqual({
    times: ['2025-03-04T04:15'],
    notes: ['Some timestamps have no time zone and are assumed to be UTC+08:00, the time zone of this host.'],
  });
});

test('adds no note when nothing relevant was inferred', () => {
  const inContainer = `2025-03-04T12:15:00.2Z stderr F ${makeTextLine('2025-03-04 14:15')}`;
  expect(resolveTimes([inContainer], { isLocal: true })).toEqual({ times: ['2025-03-04T12:15'], notes: [] });
  expect(
    resolveTimes([`Dec 22 07:19:19 cp-1 etcd[1]: ${slowFsyncLine}`, 'Dec 22 07:19:20 cp-1 cron[2]: a']).notes,
  ).toEqual([]);
});

test("infers a prefix's year and time zone from a later line that has both", () => {
  const lines = [makeSystemdLine('Dec 22 12:48'), `Dec 22 12:49:19 cp-1 etcd[1]: ${slowFsyncLine}`];
  expect(resolveTimes(lines, makeOrigin('2030-01-01'))).toEqual({
    times: ['2026-12-22T07:18', '2026-12-22T07:19'],
    notes: [
      'Some timestamps have no year. The first is assumed to be in 2026, based on other lines of the log.',
      'Some timestamps have no time zone and are assumed to be UTC+05:30, like other lines of the log.',
    ],
  });
});

test("corrects a prefix in the host's time zone using the container's clock", () => {
  const lines = [
    `Mar 04 14:15:00 cp-1 docker[1]: ${makeTextLine('2025-03-04 12:15')}`,
    makeSystemdLine('Mar 04 14:16'),
  ];
  expect(resolveTimes(lines).times).toEqual(['2025-03-04T12:15', '2025-03-04T12:16']);
});

test("prefers a line's own date to a prefix without a year", () =>
  expect(resolveTimes([`Feb 03 04:05:40 cp-1 etcd[1]: ${makeTextLine('2025-03-04 12:15')}`]).times).toEqual([
    '2025-03-04T12:15',
  ]));

test('takes the year and time zone from the journal header', () => {
  const heading = '-- Logs begin at Mon 2021-11-01 00:00:00 CET, end at Tue 2022-02-01 00:00:00 CET. --';
  expect(resolveTimes([heading, makeSystemdLine('Dec 22 12:00')]).times).toEqual(['2021-12-22T11:00']);
});

test('handles a year rollover in either sort order', () => {
  const lines = [makeSystemdLine('Dec 31 23:59'), makeSystemdLine('Jan  1 00:01')];
  const times = ['2025-12-31T23:59', '2026-01-01T00:01'];
  expect(resolveTimes(lines, makeOrigin('2026-08-01')).times).toEqual(times);
  expect(resolveTimes(lines.toReversed(), makeOrigin('2026-08-01')).times).toEqual(times.toReversed());
});

test("a log is not split at its file's date", () => {
  const { times, notes } = resolveTimes(
    [makeSystemdLine('Dec 20 10:00'), makeSystemdLine('Dec 30 10:00')],
    makeOrigin('2026-12-24'),
  );
  expect(times).toEqual(['2025-12-20T10:00', '2025-12-30T10:00']);
  expect(notes[0]).toBe(
    'Some timestamps have no year. The first is assumed to be in 2025, based on the date of the file.',
  );
});

test('resolves the time of a klog line', () => {
  const line = 'I0102 15:04:05.000000 1 trace.go:1] a';
  expect(resolveTimes([line]).times).toEqual(['2026-01-02T15:04']);
  expect(resolveTimes([`2024-01-02T14:04:05Z stderr F ${line}`]).times).toEqual(['2024-01-02T14:04']);
});
