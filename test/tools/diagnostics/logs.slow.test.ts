import { mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeEach, describe, expect, test } from 'vitest';
import { makeHealthyView } from '../../../lab/samples/views.ts';
import { extractLoggedSeconds, matchLogPattern } from '../../../src/logs/patterns/match-pattern.ts';
import { logPatterns } from '../../../src/logs/patterns/server.ts';
import type { LogSelection } from '../../../src/logs/sources/log-selection.ts';
import type { DistributionId } from '../../../src/model/commands/distributions.ts';
import { logsDiagnostic } from '../../../src/tools/diagnostics/logs.ts';
import { parseOneLine } from '../../logs/parse/entries.ts';
import { makeFakeContext, runToCompletion } from './fake-context.ts';

const directory = mkdtempSync(join(tmpdir(), 'etcdoc-logs-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));
beforeEach(() => rmSync(join(directory, 'host'), { recursive: true, force: true }));

/** Formats messages as etcd log lines, one second apart. The last line is at `endsAt`. */
function makeLogText(messages: readonly string[], endsAt = Date.now()): string {
  const time = (index: number) => new Date(endsAt - (messages.length - 1 - index) * 1000).toISOString();
  return messages.map((rest, index) => `{"level":"warn","ts":"${time(index)}","caller":"a/b.go:1",${rest}}\n`).join('');
}
const makeFsyncFields = (took: string) => `"msg":"slow fdatasync","took":"${took}","expected-duration":"1s"`;

const pod = '/var/log/pods/kube-system_etcd-cp-1_0a1b/etcd';
function write(path: string, text: string | Buffer): string {
  const file = join(directory, 'host', path);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text);
  return file;
}

const run = async (log: LogSelection = {}, distribution?: DistributionId) => {
  const location = { root: join(directory, 'host'), distribution, clientPorts: [] };
  return (await runToCompletion(logsDiagnostic, { ...makeFakeContext(makeHealthyView()), location, log })).result;
};

describe('the log of a pod', () => {
  test('is found under the host root and counted by kind', async () => {
    write(
      `${pod}/0.log`,
      makeLogText([
        makeFsyncFields('1.3s'),
        '"msg":"a flag is deprecated"',
        makeFsyncFields('2.5s'),
        makeFsyncFields('1.1s'),
      ]),
    );
    const result = await run({}, 'rke2');
    expect(result).toMatchObject({ verdict: 'warning', summary: 'slow fdatasync 3 times, longest 2.5 s' });
    expect(result?.table?.rows).toEqual([['slow fdatasync', '3', expect.any(String), expect.any(String), '2.5 s']]);
    expect(result?.notes[0]).toContain('Example: slow fdatasync, took 2.5s');
    expect(result?.notes.at(-1)).toMatch(/^Now: /);
  });

  test("is read along with the API server's log", async () => {
    write(`${pod}/0.log`, makeLogText(['"msg":"quiet"']));
    const error =
      'grpc: addrConn.createTransport failed to connect to {Addr: "127.0.0.1:2379", ServerName: "", }. Err: tls: bad certificate';
    const line = `${new Date().toISOString()} stderr F W0101 00:00:00.000000 1 logging.go:55] ${error}\n`;
    write('/var/log/pods/kube-system_kube-apiserver-cp-1_0a/kube-apiserver/0.log', line);
    expect((await run({}, 'rke2'))?.summary).toBe(
      'TLS handshake failed once (logged by the API server: failed to connect to 127.0.0.1:2379: tls: bad certificate)',
    );
  });

  test('covers the last day by default', async () => {
    const dayBefore = Date.now() - 30 * 3_600_000;
    write(`${pod}/0.log`, makeLogText([makeFsyncFields('1.3s')], dayBefore) + makeLogText([makeFsyncFields('1.2s')]));
    const old = write(`${pod}/0.log.20260101-000000`, makeLogText([makeFsyncFields('9s')], dayBefore - 1000));
    utimesSync(old, dayBefore / 1000, dayBefore / 1000);
    expect((await run())?.table?.rows[0]?.[1]).toBe('1');
    expect((await run({ since: { seconds: 48 * 3600 } }))?.table?.rows[0]?.[1]).toBe('3');
  });

  test('is read with the files that kubelet has compressed', async () => {
    write(`${pod}/0.log`, makeLogText([makeFsyncFields('1.3s')]));
    write(`${pod}/0.log.20260101-000000.gz`, gzipSync(makeLogText([makeFsyncFields('9s')], Date.now() - 60_000)));
    expect(await run({}, 'rke2')).toMatchObject({ summary: 'slow fdatasync 2 times, longest 9 s' });
  });

  describe('that exceeds the read limit', () => {
    const filler = `${'x'.repeat(2 ** 20 - 1)}\n`.repeat(65);

    test('is not reported as problem-free', async () => {
      write(`${pod}/0.log`, makeLogText([makeFsyncFields('9s')]) + filler + makeLogText(['"msg":"quiet"']));
      const result = await run({}, 'rke2');
      expect(result?.verdict).toBe('unknown');
      expect(result?.notes[0]).toMatch(/^Only the newest 64M of 65M were read\. To read all of it: .* --log-file /);
    });

    test('is complete if the part read goes back far enough', async () => {
      write(
        `${pod}/0.log`,
        filler + makeLogText(['"msg":"old"'], Date.now() - 30 * 3_600_000) + makeLogText(['"msg":"new"']),
      );
      expect((await run({}, 'rke2'))?.verdict).toBe('ok');
    });

    test('reads the compressed file that crosses the limit from its start', async () => {
      write(`${pod}/0.log`, `${filler.slice(0, 64 * 1024 * 1024 - 20)}`);
      const old = write(`${pod}/0.log.1.gz`, gzipSync(makeLogText([makeFsyncFields('9s')])));
      utimesSync(old, Date.now() / 1000 - 60, Date.now() / 1000 - 60);
      expect((await run({}, 'rke2'))?.summary).toMatch(/^slow fdatasync once/);
    });
  });

  test('is inconclusive without etcd lines', async () => {
    write(`${pod}/0.log`, 'hello\n');
    expect(await run()).toMatchObject({ verdict: 'unknown', summary: 'no etcd log line was found' });
  });
});

test('reports past problems as warnings at most', async () => {
  const hourAgo = Date.now() - 3_600_000;
  const file = write(
    'a.log',
    makeLogText(['"msg":"alarm raised","alarm":"NOSPACE"'], hourAgo) + makeLogText(['"msg":"quiet"']),
  );
  expect(await run({ files: [file] })).toMatchObject({
    verdict: 'warning',
    summary: 'no problems in the last 15 minutes of the log; earlier: quota exceeded',
  });
  const now = write('b.log', makeLogText(['"msg":"alarm raised","alarm":"NOSPACE"']));
  expect(await run({ files: [now] })).toMatchObject({ verdict: 'critical', summary: 'quota exceeded once' });
});

test('refers to members by name', async () => {
  const view = makeHealthyView();
  const [member] = view.members;
  const file = write(
    'a.log',
    makeLogText([`"msg":"peer became inactive (message send to peer failed)","peer-id":"${member?.id}"`]),
  );
  expect((await run({ files: [file] }))?.notes[0]).toContain(`peer ${member?.label}`);
});

const parseTextLine = (message: string) => parseOneLine(`2026-12-22 07:19:19.631000 W | ${message}`);
const parseJsonLine = (rest: string) => parseOneLine(makeLogText([rest]).trim());

test.each([
  ['slow-fsync', parseTextLine('wal: sync duration of 1.5s, expected less than 1s'), 1.5],
  [
    'late-heartbeat',
    parseTextLine('etcdserver: failed to send out heartbeat on time (exceeded the 100ms timeout for 213ms, to d35e)'),
    0.213,
  ],
  [
    'late-heartbeat',
    parseJsonLine(
      '"msg":"leader failed to send out heartbeat on time; took too long, leader is overloaded likely from slow disk","to":"6294","heartbeat-interval":"100ms","expected-duration":"200ms","exceeded-duration":"213ms"',
    ),
    0.213,
  ],
  [
    'slow-apply',
    parseTextLine(
      'etcdserver: read-only range request "key:\\"/a\\" " with result "range_response_count:0 size:4" took too long (198.5ms) to execute',
    ),
    0.1985,
  ],
  ['slow-apply', parseJsonLine('"msg":"apply request took too long","took":"1.25s","expected-duration":"100ms"'), 1.25],
  [
    'slow-read-index',
    parseJsonLine(
      '"msg":"waiting for ReadIndex response took too long, retrying","sent-request-id":1,"retry-timeout":"500ms"',
    ),
    undefined,
  ],
  ['clock', parseTextLine('rafthttp: the clock difference against peer aa4f is too high [1m47.5s > 1s]'), 107.5],
  [
    'clock',
    parseJsonLine('"msg":"prober found high clock drift","remote-peer-id":"aa4f","clock-drift":"1ms","rtt":"1.5s"'),
    1.5,
  ],
  ['cluster-mismatch', parseTextLine('rafthttp: request cluster ID mismatch (got 9fc6 want 931d)'), undefined],
  [
    'tls-refused',
    parseJsonLine(
      '"msg":"rejected connection on client endpoint","remote-addr":"10.0.0.9:4915","error":"remote error: tls: bad certificate"',
    ),
    undefined,
  ],
  [
    'peer-lost',
    parseTextLine('rafthttp: health check for peer aa4f could not connect: dial tcp: connection refused'),
    undefined,
  ],
  ['no-space', parseJsonLine('"msg":"failed to apply request","took":"8µs","error":"etcdserver: no space"'), undefined],
  [
    'disk-full',
    parseJsonLine('"msg":"failed to save","error":"write /var/lib/etcd/member/wal/0.tmp: no space left on device"'),
    undefined,
  ],
  [
    'snapshot',
    parseTextLine('rafthttp: received and saved database snapshot [index: 406027, from: f799] successfully'),
    undefined,
  ],
  ['no-space', parseTextLine('etcdserver: alarm NOSPACE raised by peer 2e12'), undefined],
  ['lost-leader', parseOneLine('raft2026/12/22 07:46:45 INFO: raft.node: 2e12 lost leader bdae at term 3'), undefined],
  ['data-lost', parseOneLine('panic: tocommit(11) is out of range [lastIndex(9)]'), undefined],
  ['fatal', parseOneLine('panic: runtime error: index out of range'), undefined],
])('recognizes %s by its message', (id, line, seconds) => {
  const pattern = line && matchLogPattern(line);
  expect(pattern?.id).toBe(id);
  expect(pattern && line && extractLoggedSeconds(pattern, line)).toBe(seconds);
});

test('pattern ids are unique', () => {
  expect(new Set(logPatterns.map(({ id }) => id)).size).toBe(logPatterns.length);
});

test('a panic that Go reprints counts once', async () => {
  const panicText = 'tocommit(11) is out of range [lastIndex(0)]';
  const file = write('a.log', `${makeLogText([`"msg":"${panicText}"`]).replace('warn', 'panic')}panic: ${panicText}\n`);
  expect((await run({ files: [file] }))?.summary).toBe(
    `data lost: etcd exited once (${panicText}); the log ends with etcd down`,
  );
});

describe('shows current member status alongside a log file', () => {
  const { clusterId } = makeHealthyView();
  test.each([
    ['of their cluster', `,"cluster-id":"${clusterId}"`, true, true],
    ['of no other cluster, whoever named the members', ',"cluster-id":"5"', false, false],
    ['that names no cluster, where a person named the members', '', false, true],
    ['that names no cluster, nowhere else', '', true, false],
  ])('%s', async (_, field, isClusterImplicit, isReported) => {
    const file = write('a.log', makeLogText([makeFsyncFields('1.3s') + field]));
    const result = await run({ files: [file], isClusterImplicit });
    expect(JSON.stringify(result?.notes).includes('Now: ')).toBe(isReported);
  });
});
