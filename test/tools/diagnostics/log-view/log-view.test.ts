import { appendFileSync, chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { LocalConnection } from '../../../../src/etcd/wal/local-connection.ts';
import type { LogLine } from '../../../../src/logs/parse/log-entry.ts';
import { createLogFolder, maxFoldedMessages } from '../../../../src/tools/diagnostics/log-view/fold-log.ts';
import { followLogReaders, followServerLog } from '../../../../src/tools/diagnostics/log-view/log-view.ts';
import { streamLog } from '../../../../src/tools/diagnostics/log-view/stream-log.ts';
import { makeTempDirectory } from '../log-files.ts';
import { createPodHost, makePodLine, makeRunningMember, podDirectory } from '../pod-host.ts';

function openHost(log: string) {
  const { root, auto } = createPodHost({ [`${podDirectory}/0.log`]: log });
  const controller = new AbortController();
  onTestFinished(() => controller.abort());
  const sample = { at: Date.now(), mono: 0, intervalSeconds: 2, members: [makeRunningMember('c')], endpoints: [] };
  const context = { connection: auto.connection, sample, signal: controller.signal };
  return { context, toPath: (file: string) => join(root, podDirectory, file) };
}

const next = async <T>(pages: AsyncGenerator<T>): Promise<T> => (await pages.next()).value;
const stall = (secondsAgo: number, took: string) => makePodLine(secondsAgo, 'warn', 'slow fdatasync', { took });
const compaction = (secondsAgo: number) => makePodLine(secondsAgo, 'info', 'scheduled compaction');

test('folds the last 15 minutes, warnings first, and follows the log into the next container', async () => {
  const { context, toPath } = openHost(stall(2000, '9s') + stall(600, '6s') + stall(500, '2s') + compaction(0));
  const pages = followServerLog(context, {});
  const list = async () => (await next(pages)).messages.map(({ count, summary }) => `${count} ${summary}`);
  expect(await list()).toEqual(['2 slow fdatasync, took 6s', '1 scheduled compaction']);
  appendFileSync(toPath('0.log'), compaction(0));
  expect(await list()).toEqual(['2 slow fdatasync, took 6s', '2 scheduled compaction']);
  writeFileSync(toPath('1.log'), stall(0, '7s'));
  expect(await list()).toEqual(['3 slow fdatasync, took 7s', '2 scheduled compaction']);
});

test('follows a journal without counting a line twice', async () => {
  const toLine = (secondsAgo: number) =>
    `${(Date.now() / 1000 - secondsAgo).toFixed(3)} a etcd[1]: ${stall(secondsAgo, '6s').replace(/^.*? F /, '')}`;
  // Under a host root, etcdoc runs journalctl through chroot, which this script replaces. $6 is the value of --since.
  const script = `#!/bin/sh\nawk -v since="$6" '$1 >= substr(since, 2) + 0' "$1/lines"`;
  const files = { chroot: script, lines: toLine(0) + toLine(300), 'run/log/journal/a': '' };
  const root = makeTempDirectory(files);
  chmodSync(join(root, 'chroot'), 0o755);
  vi.stubEnv('PATH', `${root}:${process.env.PATH}`);
  onTestFinished(() => void vi.unstubAllEnvs());
  const times: number[] = [];
  const location = { root, clientPorts: [], logs: [{ unit: 'etcd' }] };
  const from = Date.now() - 900_000;
  for await (const _ of streamLog(location, { from }, (__, at) => times.push(at), new AbortController().signal))
    if (times.length >= 2) break;
  expect(new Set(times).size).toBe(2);
  expect(times).toHaveLength(2);
});

test('reads only the requested period', async () => {
  const { context } = openHost(stall(3000, '9s') + stall(2000, '6s') + stall(10, '2s'));
  const period = { from: Date.now() - 2_100_000, to: Date.now() - 1_900_000 };
  const pages = await Array.fromAsync(followServerLog(context, { period }));
  expect(pages).toMatchObject([{ status: 'read', messages: [{ count: 1, summary: 'slow fdatasync, took 6s' }] }]);
});

test('keeps no value or credential', async () => {
  const request = 'put:<key:"/registry/secrets/a/b" value:"hunter2" >';
  const fields = { took: '1s', request, token: 'hunter2', error: 'dial https://root:hunter2@host/' };
  const { context } = openHost(makePodLine(5, 'warn', 'apply request took too long', fields));
  const page = JSON.stringify(await next(followServerLog(context, {})));
  expect(page).toContain('/registry/secrets/a/b');
  expect(page).not.toContain('hunter2');
});

test('says where to look on another host', async () => {
  const { context } = openHost('');
  const page = await next(followServerLog({ ...context, connection: {} as LocalConnection }, {}));
  expect(page.status).toBe('unavailable');
  expect(JSON.stringify(page.notes)).toContain('etcdoc diagnose logs');
});

test('counts a read once, although etcd logs it twice, and ranks by bytes', async () => {
  const applied = (resource: string, size: number) =>
    makePodLine(9, 'warn', 'apply request took too long', {
      took: '1s',
      prefix: 'read-only range ',
      request: `key:"/registry/${resource}/" `,
      response: `range_response_count:1 size:${size}`,
    });
  const served = makePodLine(9, 'warn', 'request stats', {
    'time spent': '1s',
    remote: '127.0.0.1:1',
    'response type': '/etcdserverpb.KV/Range',
    'response size': 9000,
    'request content': 'key:"/registry/events/" ',
  });
  const { context } = openHost(applied('pods', 10).repeat(5) + applied('events', 9000) + served);
  expect((await next(followLogReaders(context)))[0]?.rows).toEqual([
    { resource: 'events', count: 1, bytes: 9000, seconds: 1 },
    { resource: 'pods', count: 5, bytes: 50, seconds: 5 },
  ]);
});

function fold(lines: readonly LogLine[]) {
  const folder = createLogFolder({ root: '/', clientPorts: [] });
  for (const line of lines) folder.add({ kind: 'etcd', line }, line.at ?? 0, 'etcd.log');
  return folder.list();
}

test('every line is counted once, in any order, and no info precedes a warning', () => {
  const line = fc.record({
    at: fc.integer({ min: 1, max: 1e6 }),
    level: fc.constantFrom('info', 'warning' as const),
    message: fc.tuple(fc.constantFrom('sent', 'lost'), fc.nat()).map(([word, number]) => `${word} ${number} bytes`),
    fields: fc.constant({}),
  });
  return fc.assert(
    fc.property(fc.array(line), (lines) => {
      const { messages } = fold(lines);
      const expected = Map.groupBy(lines, ({ level, message }) => `${level} ${message.slice(0, 4)}`);
      const counted = messages.map(({ level, summary, count }) => [`${level} ${summary.slice(0, 4)}`, count]);
      expect(Object.fromEntries(counted)).toEqual(
        Object.fromEntries([...expected].map(([key, own]) => [key, own.length])),
      );
      expect(messages.map(({ level }) => level).join()).not.toContain('info,warning');
    }),
  );
});

test('a flood of distinct messages is bounded, and does not displace a warning', () => {
  const toWord = (number: number) => number.toString(10).replace(/\d/g, (digit) => 'ghijklmnop'.charAt(Number(digit)));
  const flood = Array.from(
    { length: 3000 },
    (_, at): LogLine => ({ at, level: 'info', message: toWord(at), fields: {} }),
  );
  const { messages, dropped } = fold([{ at: 0, level: 'warning', message: 'disk', fields: {} }, ...flood]);
  expect([messages.length, dropped, messages[0]?.summary]).toEqual([maxFoldedMessages, 2001, 'disk']);
});
