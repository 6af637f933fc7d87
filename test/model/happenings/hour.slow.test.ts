import { beforeAll, expect, test } from 'vitest';
import type { Monitor } from '../../../src/model/monitor.ts';
import { clock } from '../watch-recording.ts';
import { played, told } from './told.ts';

let monitor: Monitor;
beforeAll(async () => {
  monitor = await played('kubernetes/maintenance-hour');
});

test.each([
  ['06:26', '06:35', ['3 members: slow disk']],
  ['06:35', '06:36', ['clients gone: no watchers, no writes']],
  ['06:39', '06:43', []],
  ['06:43', '06:45', ['w-01, w-02 and w-03 drained: 98 writes/s, 44 times the usual; etcd took it']],
  ['06:45', '06:48', ['cp-2 rebooted as planned: away 52s, writes went on']],
  ['06:48', '06:51', ['runaway writer label-sync: 53 writes/s']],
  ['06:51', '06:52', ['a heavy reader: 7.8MB/s']],
  ['06:54:10', '06:55', ['runaway writer label-sync: 185 writes/s']],
  ['06:55:40', '06:57', ['5 nodes drained: 134 writes/s', 'deployments rolled out in 4 namespaces']],
  ['06:57', '07:03', []],
  ['07:13', '07:15', ['quorum was lost: cp-2 and cp-3 down']],
  ['07:15', '07:25', ['quorum was lost: cp-2 and cp-3 down, no writes for 5']],
  ['07:25', '07:27', ['all 3 members restarted at once: away 24s']],
  ['07:27:30', '07:28', ['w-01, w-02 and w-03 drained']],
  ['07:28', '07:56', ['w-06 drained']],
])('of an hour on a real Kubernetes, %s to %s is told as %j', (from, to, texts) => {
  const then = told(monitor.latest).filter(({ at }) => clock(at) >= from && clock(at) < to);
  expect(then.map(({ text }) => text)).toEqual(texts.map((text) => expect.stringContaining(text)));
});

test('without watchers and writes it asks for the API server', () => {
  const view = monitor.viewAt(monitor.numberAt(Date.parse('2026-12-17T06:36:22Z')));
  expect(view?.causes[0]?.headline).toBe('etcd is well, but nobody uses it: is the API server down?');
});

test('without the log a drain is one burst of writes, and its reads are no second line', async () => {
  const { latest } = await played('kubernetes/maintenance-hour', (sample) => ({ ...sample, writes: undefined }));
  const lines = (from: string, to: string) =>
    told(latest).flatMap(({ at, short }) => (clock(at) >= from && clock(at) < to ? [short] : []));
  expect(lines('07:27:30', '07:28')).toEqual(['a burst of writes']);
  expect(lines('06:51', '06:52')).toEqual(['a heavy reader']);
});
