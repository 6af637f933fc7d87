import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { levelRank } from '../../../src/model/core/severity.ts';
import { makeRoutineLine, makeTempDirectory } from '../diagnostics/log-files.ts';
import { inspect } from './inspect-paths.ts';

const read = (path: string) => readFileSync(join(import.meta.dirname, '../../fixtures', path), 'utf8');
const inspectText = (text: string, name = 'paste.txt') => inspect(join(makeTempDirectory({ [name]: text }), name));
const summarize = ({ level, headline }: { level: string; headline: string }) => `${level} ${headline}`;
const healthyStatus = read('files/talos-status.txt');

const foreignFailure = fc.constantFrom(
  ...['no space left on device', 'too many open files', 'context deadline exceeded', 'leaderelection lost'],
  ...['x509: certificate has expired', 'checksum mismatch', 'cluster id mismatch', 'data inconsistency', 'no leader'],
  ...['dial tcp 192.0.2.9:5432: connect: connection refused', 'netCDF failed at read.c:2379', 'invalid database'],
  ...['192.0.2.9:8080 is unhealthy', 'listen tcp :80: bind: address already in use', 'raft: failed to contact'],
);
const day = fc.constantFrom('2019-03-04', '2026-12-31');
const formats: ((text: string, day: string) => string)[] = [
  (text) => text,
  (text) => `Error: ${text}`,
  (text) => `If you see ${text}, we will not help.`,
  (text) => `apiVersion: v1\n# ${text}`,
  (text, day) => `${day} 10:00:00,120 ERROR: ${text}`,
  (text, day) => `time="${day}T10:00:00Z" level=error msg="${text}"`,
  (text, day) => `${day}T10:00:00Z web-1 shop[7]: panic: ${text}`,
];
/** Inside etcd's own log, nothing tells these from its lines. */
const lookalikes: typeof formats = [
  (text) => `panic: ${text}\n\ngoroutine 1 [running]:\nmain.main()`,
  (text) => `F0304 10:00:00.000000 7 main.go:1] ${text}`,
  (text, day) => JSON.stringify({ level: 'fatal', ts: `${day}T10:00:00Z`, caller: 'shop/db.go:1', msg: text }),
  (text, day) => `${day}T10:00:00Z web-1 k3s[7]: time="${day}T10:00:00Z" level=fatal msg="${text}"`,
  (_, day) => `${day}T10:00:00Z web-1 systemd[1]: k3s.service: Main process exited, code=exited, status=1/FAILURE`,
];
const foreignText = (list: typeof formats) =>
  fc
    .array(
      fc.oneof(
        fc.lorem({ mode: 'sentences' }),
        fc.tuple(fc.constantFrom(...list), foreignFailure, day).map(([format, ...rest]) => format(...rest)),
      ),
      { maxLength: 30, size: 'max' },
    )
    .map((lines) => `${lines.join('\n')}\n`);

test('text that never names etcd is never a warning', () =>
  fc.assert(
    fc.property(foreignText([...formats, ...lookalikes]), async (text) => {
      expect(summarize(await inspectText(text))).toMatch(/^unknown/);
    }),
  ));

const decisive = [
  'etcdserver: no leader',
  'etcdserver: mvcc: database space exceeded',
  'alarm:NOSPACE',
  'memberID:1 alarm:CORRUPT',
];

test('unrelated text never improves a verdict', () => {
  const files = ['files', 'log-verdicts'].flatMap((folder) =>
    readdirSync(join(import.meta.dirname, '../../fixtures', folder))
      .filter((name) => /^[a-z].*\.(?:txt|log|json)$/.test(name))
      .map((name) => read(`${folder}/${name}`)),
  );
  const input = fc.constantFrom(...files.filter(({ length }) => length < 20_000), ...decisive, 'etcd failed to start');
  return fc.assert(
    fc.property(input, foreignText(formats), foreignText(formats), async (text, before, after) => {
      const [alone, padded] = [await inspectText(`${text}\n`), await inspectText(`${before}\n${text}\n\n${after}`)];
      expect(levelRank[padded.level]).toBeGreaterThanOrEqual(levelRank[alone.level]);
    }),
  );
});

test('a decisive message is critical in any sentence', () => {
  const before = fc.constantFrom(
    '',
    'If you see ',
    'Jetzt kommt ',
    '写入失败：',
    '# ',
    '| ',
    'cp-1: ',
    'Error: ',
    'kubectl says ',
    '2020-01-02 10:00:00 we got ',
    `${'word '.repeat(5000)}`,
  );
  const after = fc.constantFrom('', ', can you help?', ' and it will not stop.', ' (DB SIZE 2 GB)');
  const context = fc.constantFrom('', healthyStatus, makeRoutineLine(0).repeat(30));
  return fc.assert(
    fc.property(context, before, fc.constantFrom(...decisive), after, async (healthy, start, error, end) => {
      expect(summarize(await inspectText(`${healthy}\n${start}${error}${end}\n`))).toMatch(/^critical/);
    }),
  );
});

test.each([
  ['error when evicting pods/"shop": etcdserver: leader changed', /^warning request interrupted by an election/],
  ['[+]ping ok\n[-]etcd failed: reason withheld', /^warning a failure .*etcd failed: reason withheld/],
  ['failed to pull etcd:3.5.16: no space left on device', /^warning a failure/],
  [`${healthyStatus}Failed to defragment etcd member[a:2379] (context deadline exceeded)`, /^warning .*defragment/],
  [`${healthyStatus}Slowest request took too long: 2.9s\nStddev too high: 0.6s`, /^warning .*check perf.*2.9s/],
  [`${healthyStatus}panic: runtime error`, /^unknown/],
  [`${healthyStatus}Now I get x509: certificate has expired`, /^unknown/],
  ['wal: sync duration of 9.1s, expected less than 1s\nwal: sync duration of 1.2s, expected less than 1s', /9.1s/],
  [`${healthyStatus}{"level":"error","msg":"put","cause":"database space exceeded"}`, /^critical quota/],
  ['{"error":"etcdserver: mvcc: database space exceeded","code":8}', /^critical/],
  [`${makeRoutineLine(0).repeat(30)}ERROR: etcdserver: no leader`, /^warning a member had no leader/],
  ['kube-system   etcd-cp-1   1/1   Running', /^unknown It mentions etcd/],
  ['Mar 04 09:17:01 cp-1 etcd[817]: store.index: compact 901', /^ok/],
  [
    'Error: etcdserver: request timed out\n1c5d04483d8aa1c3, started, cp-1, https://a:2380, https://a:2379, false\n4e1d0b47dbc7a0b5, unstarted, , https://b:2380, , false',
    /^critical .*never started.*quorum is lost/,
  ],
  [`${read('files/fsync-buckets-excerpt.txt')}\nwe get etcdserver: request timed out`, /^warning .*WAL fsyncs/],
])('paste %# has its cause in the headline', async (text, expected) => {
  expect(summarize(await inspectText(`${text}\n`))).toMatch(expected);
});

test('the headline names the member with the worst figure', async () => {
  const page = (id: string, percent: number) =>
    `etcd_server_id{server_id="${id}"} 1\netcd_server_has_leader 1\netcd_server_quota_backend_bytes 1e9\netcd_mvcc_db_total_size_in_bytes ${percent}e7\n`;
  const folder = makeTempDirectory({ a: page('a1', 96), b: page('b2', 99), c: page('c3', 97) });
  expect((await inspect(folder)).headline).toContain('99%');
});

test("a panic is etcd's if the name of its file says so", async () => {
  expect(summarize(await inspectText('panic: runtime error\n', 'etcd.log'))).toMatch(/^critical etcd exited/);
});

test('output counts after any length of log, and keeps its line number', async () => {
  const { level, source } = await inspectText(
    `${makeRoutineLine(0).repeat(15_000)}memberID:1 alarm:NOSPACE\nmemberID:2 al\n`,
  );
  expect([level, source?.details]).toEqual(['critical', expect.stringContaining('15002')]);
});

describe.each(['folder', 'tar'])('a link in a %s', (form) => {
  test.each([
    ['etcd.log', 'ok'],
    ['/missing/0.log', 'unknown'],
  ])('to %s is %s', async (target, level) => {
    const cwd = makeTempDirectory({ 'folder/etcd.log': makeRoutineLine(0) });
    symlinkSync(target, join(cwd, 'folder/cp-2.log'));
    execFileSync('tar', ['cf', 'tar', 'folder'], { cwd });
    expect((await inspect(join(cwd, form))).level).toBe(level);
  });
});
