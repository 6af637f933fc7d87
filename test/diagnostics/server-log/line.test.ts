import { expect, test } from 'vitest';
import { readLine, timeOf } from '../../../src/diagnostics/server-log/line.ts';
import { longestLine } from '../../../src/diagnostics/server-log/lines.ts';
import { patternOf } from '../../../src/diagnostics/server-log/pattern-of.ts';

const slow =
  '{"level":"warn","ts":"2026-12-22T07:19:19.631Z","caller":"wal/wal.go:808","msg":"slow fdatasync","took":"1.300960047s","expected-duration":"1s"}';
const at = Date.parse('2026-12-22T07:19:19.631Z');
const older = 'etcdserver: read-only range request "key:\\"/registry/health\\" " took too long (2.1s) to execute';

test.each([
  ['as etcd prints it', slow],
  ['of containerd and CRI-O', `2026-12-22T07:19:19.700000000Z stderr F ${slow}`],
  ['of Docker', JSON.stringify({ log: `${slow}\n`, stream: 'stderr', time: '2026-12-22T07:19:19.7Z' })],
  ['with its keys in another order', JSON.stringify(Object.fromEntries(Object.entries(JSON.parse(slow)).toReversed()))],
  ['of journalctl -o json', JSON.stringify({ __REALTIME_TIMESTAMP: '1797923959700000', MESSAGE: slow })],
  ['of Fluent Bit', JSON.stringify({ '@timestamp': 1797923959.7, log: `2026-12-22T07:19:19.7Z stderr F ${slow}` })],
  ['of Loki', JSON.stringify({ line: slow, timestamp: '1797923959700000000', fields: { pod: 'etcd-cp-1' } })],
  ['of the journal', `1797923959.700000 cp-1 k3s[812]: ${slow}`],
  ['of a program that runs etcd', `time="2026-12-22 07:19:19" level=info msg=${JSON.stringify(slow)} component=etcd`],
  ['of zap for people', `2026-12-22T07:19:19.631Z\twarn\twal/wal.go:808\tslow fdatasync\t{"took": "1.300960047s"}`],
])('a line %s', (_, line) => {
  expect(readLine(line)).toMatchObject({
    at,
    level: 'warning',
    message: 'slow fdatasync',
    fields: { took: '1.300960047s' },
  });
});

test('a long line is whole also where Docker has it as a text', () => {
  const long = slow.replace('"took"', `"stacktrace":"${'a'.repeat(5000)}","took"`);
  expect(readLine(JSON.stringify({ log: `${long}\n`, time: '2026-12-22T07:19:19.7Z' }))).toMatchObject({
    message: 'slow fdatasync',
    fields: { took: '1.300960047s' },
  });
});

test.each([
  ['of 3.3', `2026-12-22 07:19:19.631000 W | ${older}`, new Date(2026, 11, 22, 7, 19, 19, 631).getTime(), 'warning'],
  ['of 3.3 in a container', `2026-12-22T07:19:19.631Z stderr F 2026-12-22 08:19:19.630000 W | ${older}`, at, 'warning'],
  ['of a service called etcd2', `1797923959.631 cp-1 etcd2[812]: ${older}`, at, 'unknown'],
  ['of 3.3 in the journal', `1797923959.631 cp-1 etcd[812]: ${older}`, at, 'unknown'],
])('a line %s', (_, line, time, level) => {
  expect(readLine(line)).toEqual({ at: time, level, message: older, fields: {} });
});

test('what Go prints at the end is the end', () => {
  expect(readLine('panic: tocommit(11) is out of range')).toMatchObject({ level: 'fatal' });
  expect(readLine('2026-12-22T07:19:19.631Z stderr F panic: tocommit(11) is out of range')).toMatchObject({
    at,
    level: 'fatal',
  });
});

test.each([
  '2026-12-22T07:19:19.631Z panic: tocommit(11) is out of range',
  '[pod/etcd-cp-1/etcd] panic: tocommit(11) is out of range',
  'etcd-1  | panic: tocommit(11) is out of range',
  'etcd-cp-1 etcd panic: tocommit(11) is out of range',
  'Sep 02 10:03:58 cp-1 etcd[1300]: flag provided but not defined: -enable-v2',
  'flag provided but not defined: -experimental-corrupt-check-time',
])('the end is known behind what others write before it: %s', (line) =>
  expect(readLine(line)).toMatchObject({ level: 'fatal' }),
);

test.each([
  ["Dec 01 10:05:00 cp-1 systemd[1]: etcd.service: Failed with result 'oom-kill'.", 'out-of-memory'],
  ["Dec 01 10:05:00 cp-1 systemd[1]: k3s.service: Failed with result 'exit-code'.", 'service-failed'],
  ['Dec 01 10:05:00 cp-1 systemd-journald[20]: Suppressed 43120 messages from etcd.service', 'suppressed'],
  ["Dec 01 10:05:00 cp-1 systemd[1]: shop.service: Failed with result 'oom-kill'.", undefined],
  ['Dec 01 10:05:00 cp-1 systemd[1]: Started etcd.service - etcd key-value store.', undefined],
])('what systemd says of its service: %s', (text, id) => {
  const line = readLine(text);
  expect(line && patternOf(line)?.id).toBe(id);
});

test.each([
  'Dec 01 10:00:02 cp-1 shop-api[4711]: panic: runtime error: index out of range [3] with length 3',
  'Dec 01 10:00:04 cp-1 backup[77]: fetching snapshot from etcd: no space left on device',
  '{"time":"2026-12-01T10:00:04Z","message":"fetching snapshot from etcd: no space left on device"}',
  '{"ts":1797923959.7,"caller":"a/b.go:1","msg":"a line of klog","v":0}',
  '',
  'goroutine 1 [running]:',
  'time="2026-12-22T07:19:19Z" level=info msg="Starting k3s v1.31.1"',
  `{"level":"warn","ts":"2026-12-22T07:19:19.631Z","logger":"etcd-client","msg":"retrying of unary invoker failed"}`,
  `{"level":"warn","ts":"2026-12-22T07:19:19.631Z","msg":"broken off`,
])('a line of another program or none: %s', (line) => expect(readLine(line)).toBeUndefined());

test('no value of a key is kept, which old releases wrote out', () => {
  const request =
    'request "header:<ID:1 > put:<key:\\"a\\" value:\\"secret \\\\\\" took too long\\" > " with result "size:4" took too long (1s) to execute';
  const message = readLine(`2026-12-22 07:19:19.631000 W | etcdserver: ${request}`)?.message;
  expect(message).not.toContain('secret');
  expect(message).toContain('took too long (1s)');
});

test('no line takes long, whatever is in it', () => {
  const started = process.cpuUsage().user;
  for (const part of [
    '{"level":',
    '{"level":"}',
    'msg="',
    'msg=\\"',
    '\tinfo\t',
    ' etcd: ',
    ' etcd',
    'etcd|',
    'etcdetcd',
    'etcd: panic',
    'systemd[1]: etcd',
  ])
    readLine(part.repeat(Math.ceil(longestLine / part.length)));
  expect(process.cpuUsage().user - started).toBeLessThan(1_000_000);
});

test('a time without a year is the last one', () => {
  const now = new Date(2027, 0, 2).getTime();
  expect(timeOf('Dec 31 10:00:00 cp-1 etcd[1]: ', now)).toBe(new Date(2026, 11, 31, 10).getTime());
  expect(timeOf('2026-12-22T08:19:19.631123+0100')).toBe(at);
  expect(timeOf('no time')).toBeUndefined();
});
