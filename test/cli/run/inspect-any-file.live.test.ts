import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { afterAll, describe, expect, test } from 'vitest';
import { createArchive } from '../../../lab/files/file-formats.ts';
import { runProgram } from '../../../lab/program/program.ts';
import { encodeBolt } from '../../etcd/files/write-bolt.ts';
import { defaultBuckets, makeKeyBucket } from '../../tools/inspect/buckets.ts';
import { makeDataDirectory } from '../../tools/inspect/data-directory.ts';
import { inspect } from '../../tools/inspect/inspect-paths.ts';

const fixtures = join(import.meta.dirname, '../../fixtures');
const read = (name: string) => readFileSync(join(fixtures, name));
const root = mkdtempSync(join(tmpdir(), 'inspect-'));
afterAll(() => rmSync(root, { recursive: true, force: true }));

type Files = Record<string, Buffer | string>;

function writeFolder(files: Files) {
  const folder = mkdtempSync(join(root, 'input-'));
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), content);
  }
  return folder;
}

const writeOne = (name: string, content: Buffer | string) => join(writeFolder({ [name]: content }), name);

const savedOutput: Record<string, string> = JSON.parse(gunzipSync(read('saved-output/etcdctl.json.gz')).toString());
const selectOutput = (prefix: string): Files =>
  Object.fromEntries(
    Object.entries(savedOutput).flatMap(([name, text]) =>
      name.startsWith(prefix) ? [[name.slice(prefix.length), text]] : [],
    ),
  );

const buildStartLine = (clusterId: string) =>
  `{"level":"info","ts":"2026-12-30T09:44:00.000Z","caller":"etcdserver/raft.go:530","msg":"restarting local member","cluster-id":"${clusterId}","local-member-id":"69bf96e42f54a219","commit-index":9}\n`;
const quietLog =
  '{"level":"info","ts":"2026-12-30T09:45:00.000Z","caller":"mvcc/kvstore_compaction.go:66","msg":"finished scheduled compaction","compact-revision":40,"took":"1.2ms"}\n';
const crashLog = read('files/01-crash-plain.log');
const database = encodeBolt({ ...defaultBuckets, key: makeKeyBucket([{ key: 'a', value: 'v' }]) });
const snapshot = Buffer.concat([database, createHash('sha256').update(database).digest()]);
const healthy: Files = {
  // The other formats name a leader, which would contradict the recordings.
  endpointhealth: savedOutput['3.5/healthy/table/endpointhealth'] ?? '',
  'etcd.log': quietLog,
  'snapshot.db': snapshot,
  'notes.txt': 'The cluster was slow on Monday.\n',
};
const readRecording = (name: string) => read(`recordings/basics/${name}.ndjson.gz`);
const buildDiagnosis = (verdict: string) =>
  JSON.stringify({ schema: 'etcdoc.diagnose/v1', results: [{ id: 'hashkv', verdict, summary: 'the hashes differ' }] });

describe.each<[string, (files: Files) => string]>([
  ['a folder', writeFolder],
  ['a tar.gz', (files) => writeOne('ticket', gzipSync(createArchive('tar', files)))],
  ['a zip in a folder', (files) => writeFolder({ 'attached/ticket.zip': createArchive('zip', files) })],
])('%s', (_, pack) => {
  test('is OK if all parts are, and names what it skipped', async () => {
    const { level, exitCode, parts } = await inspect(pack({ ...healthy, 'r.gz': readRecording('healthy-3') }));
    expect(parts.map(({ title }) => title)).toEqual(['Data', 'Recording', 'Log', 'Saved output']);
    expect({ level, exitCode }).toEqual({ level: 'ok', exitCode: 0 });
  });

  test.each<[string, Files, string, string]>([
    ['a crash in a rotated log', { 'cp-2/etcd.log.1.gz': gzipSync(crashLog) }, 'critical', 'Log'],
    ['an alarm', selectOutput('3.5/nospace/table/'), 'critical', 'Saved output'],
    [
      'an alarm with a NUL byte',
      { paste: `\0${savedOutput['3.5/nospace/table/endpointstatus']}` },
      'critical',
      'Saved output',
    ],
    [
      "kubectl's error",
      {
        'ticket.md':
          'It is read-only since this morning.\nError from server: etcdserver: mvcc: database space exceeded\n',
      },
      'critical',
      'Log',
    ],
    [
      'a quoted panic',
      { 'ticket.txt': 'panic: freepages: failed to get all reachable pages (page 3: multiple references)\n' },
      'critical',
      'Log',
    ],
    ['a truncated snapshot', { 'snapshot.db': snapshot.subarray(0, 9000) }, 'critical', 'Data'],
    ['a slow disk in a recording', { 'r.gz': readRecording('slow-disk') }, 'warning', 'Recording'],
    ['a saved diagnostic', { 'result.json': buildDiagnosis('critical') }, 'critical', 'Saved report'],
    [
      'the log of another cluster',
      { 'etcd.log': buildStartLine('abc') + quietLog, ...selectOutput('3.5/healthy/json/') },
      'warning',
      'Contradiction',
    ],
  ])('takes its verdict from %s', async (_, files, level, title) => {
    const verdict = await inspect(pack({ ...healthy, ...files }));
    expect([verdict.level, verdict.source?.title]).toEqual([level, title]);
  });

  test.each<[string, Buffer | string]>([
    ['logs.7z', Buffer.from('377abcaf271c0004', 'hex')],
    ['system.journal', 'LPKSHHRH\0\0'],
    ['ticket.pdf', '%PDF-1.7\n'],
    ['etcd.log.2.gz', gzipSync(quietLog.repeat(50)).subarray(0, -12)],
    ['etcd.log.3', 'lines in a format\nthat no reader knows\n'],
    ['cut.json', buildDiagnosis('ok').slice(0, -20)],
    ['edited.ndjson', `${gunzipSync(readRecording('healthy-3'))}edited\n`],
  ])('is not OK while %s is unread', async (name, content) => {
    const { level, exitCode, unread } = await inspect(pack({ ...healthy, [name]: content }));
    expect({ level, exitCode }).toEqual({ level: 'unknown', exitCode: 3 });
    expect(unread.join()).toContain(name);
  });
});

test('a folder names the files that have nothing about etcd', async () => {
  const folder = writeFolder({ ...healthy, 'screen.png': Buffer.from('89504e470d0a', 'hex'), 'Thumbs.db': '\0\x01' });
  const { level, skipped } = await inspect(folder);
  expect(skipped).toEqual(['Thumbs.db', 'notes.txt', 'screen.png'].map((name) => join(folder, name)));
  expect(level).toBe('ok');
});

test('the usual leftovers of a collector do not change an OK', async () => {
  const { level, unread } = await inspect(
    writeFolder({
      ...selectOutput('3.5/healthy/table/'),
      'podlogs/kube-system-etcd-cp-1': quietLog,
      'podlogs/kube-system-etcd-cp-1-previous':
        'Error from server (BadRequest): previous terminated container "etcd" in pod "etcd-cp-1" not found\n',
      'snap/README': 'This directory presents installed snap packages.\n',
    }),
  );
  expect({ level, unread }).toEqual({ level: 'ok', unread: [] });
});

test('a member list does not change the verdict on a backup', async () => {
  const files = {
    'snapshot.db': snapshot,
    'snapshot.db.sha256': 'abc\n',
    memberlist: String(savedOutput['3.5/healthy/table/memberlist']),
  };
  expect(await inspect(writeFolder(files))).toMatchObject({ level: 'ok', exitCode: 0 });
});

test('a truncated status next to a backup does', async () => {
  const endpointstatus = String(savedOutput['3.5/healthy/table/endpointstatus']).slice(0, 560);
  expect((await inspect(writeFolder({ 'snapshot.db': snapshot, endpointstatus }))).level).toBe('unknown');
});

test("a log that could be etcd's is not skipped, unless another one is etcd's", async () => {
  const files = {
    ...selectOutput('3.5/healthy/table/'),
    'node.log': '{"level":"error","ts":"2026-12-30T09:45:00.000Z","caller":"a/b.go:1","msg":"failed"}\n',
  };
  expect((await inspect(writeFolder(files))).unread).toEqual([expect.stringContaining('node.log')]);
  expect((await inspect(writeFolder({ ...files, 'etcd.log': quietLog }))).level).toBe('ok');
});

test.each([
  ['alarm-inline-code.txt', 'critical', /Alarm NOSPACE/],
  ['alarm-masked-ids.txt', 'critical', /Alarm NOSPACE/],
  ['alarm-prompt-after-json.txt', 'critical', /Alarm NOSPACE/],
  ['alarm-wrapped.txt', 'critical', /Alarm NOSPACE/],
  ['bare-expired.log', 'critical', /certificate expired on 2023-12-03/],
  ['bare-mismatch.log', 'critical', /cluster id mismatch/],
  ['bundle-crash-in-log.tar.gz', 'critical', /^disk full/],
  ['bundle-etcd-down.tar.gz', 'critical', /^disk full/],
  ['fsync-buckets-excerpt.txt', 'warning', /223 WAL fsyncs/],
  ['hashkv-table.txt', 'warning', /hash of 127.0.0.1:14220 differs.*writes can explain/],
  ['hashkv.json', 'warning', /hash of 127.0.0.1:14220 differs/],
  ['health-without-tls.txt', 'unknown', /TLS options/],
  ['healthy-metrics.txt', 'ok', /No problem found/],
  ['hint-after-error.log', 'critical', /--initial-cluster must include/],
  ['join-no-route.log', 'critical', /^[^;]*no route to host/],
  ['journal-for-inspect.log', 'critical', /^member removed/],
  ['large-lists.log', 'warning', /large responses.*secrets/],
  ['no-quorum-short.log', 'critical', /^no quorum.*34,925/],
  ['nospace-3.6-silent.log', 'ok', /alarms were not checked/],
  ['one-database-nearly-empty.txt', 'warning', /192.0.2.13:2379.*possibly lacks data/],
  ['quorum-lost.log', 'critical', /^no quorum since 2026-12-30 09:44.*687cc27540025880 and cb4198b1a262ec31/],
  ['revision-differs.txt', 'critical', /data has diverged/],
  ['rke2-crash-loop.log', 'critical', /^RKE2 exited.*newer than datastore/],
  ['rke2-fatal-only.log', 'critical', /^RKE2 exited.*newer than datastore/],
  ['rolling-restart', 'ok', /clean rolling restart/],
  ['same-id-three-leaders.json', 'critical', /separate clusters/],
  ['same-id-three-leaders.txt', 'critical', /separate clusters/],
  ['sigterm-after-start.log', 'warning', /SIGTERM, 5s after it began to serve/],
  ['talos-status.txt', 'ok', /No problem found/],
  ['three-leaders.txt', 'critical', /^3 leaders/],
])('%s is %s', async (name, level, headline) => {
  expect(await inspect(join(fixtures, 'files', name))).toMatchObject({
    level,
    headline: expect.stringMatching(headline),
  });
});

test.each(['3.4', '3.5', '3.6', '3.7'])(
  'the healthy output of etcd %s is OK, and its metrics are not a log',
  async (version) => {
    for (const format of ['table', 'simple', 'json'])
      expect(await inspect(writeFolder(selectOutput(`${version}/healthy/${format}/`)))).toMatchObject({
        level: 'ok',
        skipped: [],
      });
    const page = readdirSync(join(fixtures, 'metrics')).find((name) => name.startsWith(version)) ?? '';
    expect((await inspect(join(fixtures, 'metrics', page))).parts.map(({ title }) => title)).toEqual(['Saved output']);
  },
);

test('the quiet log of another Go program is not OK', async () => {
  const line = '{"level":"info","ts":"2026-12-30T09:45:00.000Z","caller":"a/b.go:1","msg":"reconciled"}\n';
  expect((await inspect(writeOne('pod.log', line))).level).toBe('unknown');
  expect((await inspect(writeOne('pod.log', line + quietLog))).level).toBe('ok');
});

test("a log under a snapshot's name is not a valid backup", async () => {
  expect(await inspect(writeOne('backup.db', quietLog))).toMatchObject({ level: 'unknown', exitCode: 3 });
});

test.each<[string, Files]>([
  ['a WAL', { 'member/snap/db': database, 'member/wal/0000000000000000-0000000000000000.wal': 'wal' }],
  ['a second snapshot', { 'a.db': snapshot, 'b.db': snapshot }],
])('an archive is not OK while %s in it is not verified', async (_, files) => {
  const { level, unread } = await inspect(writeOne('backup.tar', createArchive('tar', files)));
  expect({ level, unread }).toEqual({ level: 'unknown', unread: [expect.stringContaining('unpack the archive')] });
});

test('a log next to a data directory counts, but an old backup in it does not', async () => {
  const folder = writeFolder({ 'old.db': snapshot.subarray(0, 9000) });
  makeDataDirectory(folder, { applied: 20 });
  expect((await inspect(folder)).level).toBe('ok');
  writeFileSync(join(folder, 'etcd.log'), crashLog);
  expect(await inspect(folder)).toMatchObject({ level: 'critical', source: { title: 'Log' } });
});

test.each([
  ['a log first', `${quietLog.repeat(2000)}${savedOutput['3.5/nospace/table/endpointstatus']}`, 'Saved output'],
  ['a table first', `${savedOutput['3.5/healthy/table/endpointstatus']}\nThen:\n${crashLog}`, 'Log'],
])('a ticket with %s is read to its end', async (_, text, title) => {
  expect(await inspect(writeOne('ticket.md', text))).toMatchObject({ level: 'critical', source: { title } });
});

test("a bundle's verdict ignores its backups and the diagnostics that did not apply, but a saved report's does not", async () => {
  const results = [
    { id: 'health', verdict: 'ok', summary: 'all serve' },
    { id: 'backup', verdict: 'critical', summary: 'no snapshot' },
    { id: 'disk', verdict: 'unknown', summary: 'on tmpfs' },
  ];
  const json = JSON.stringify({ schema: 'etcdoc.diagnose/v1', results });
  const inBundle = await inspect(writeFolder({ 'etcdoc-diagnose.json': json, 'etcdoc-check.txt': 'alarm:NOSPACE\n' }));
  expect(inBundle).toMatchObject({
    exitCode: 0,
    level: 'ok',
    headline: expect.stringContaining('backup: no snapshot'),
  });
  expect((await inspect(writeOne('result.json', json))).level).toBe('critical');
});

test('an outage that ends within a recording is a warning', async () => {
  const { level, headline } = await inspect(join(fixtures, 'recordings/basics/quorum-lost-and-regained.ndjson.gz'));
  expect({ level, headline }).toEqual({ level: 'warning', headline: expect.stringMatching(/recovered.*quorum lost/) });
});

describe('the command line', () => {
  const cwd = join(fixtures, 'files');

  test('begins with one verdict, and lists the other parts below it', async () => {
    const { code, stdout } = await runProgram(['inspect', 'bundle-crash-in-log.tar.gz'], { cwd });
    expect(stdout).toMatch(/^CRIT {2}disk full: etcd exited.*\n\nalso {2}.*OK {2}Saved output: /s);
    expect(code).toBe(1);
  });

  test('has the same verdict in JSON', async () => {
    const { stdout } = await runProgram(['inspect', '-o', 'json', 'bundle-crash-in-log.tar.gz'], { cwd });
    expect(JSON.parse(stdout)).toMatchObject({
      exitCode: 1,
      judgement: { level: 'critical', unread: [] },
      files: [
        { kind: 'saved-output', judgement: { level: 'ok' } },
        { kind: 'server-log', judgement: { level: 'critical' } },
        // The tables in this fixture are from another cluster than its log.
        { kind: 'contradiction', judgement: { level: 'warning' } },
      ],
    });
  });

  test('reports an empty pipe as unknown', async () => {
    const { code, stdout } = await runProgram(['inspect', '-']);
    expect([code, stdout.split('\n')[0]]).toEqual([3, 'UNKNOWN  The input is empty.']);
  });

  test.each([[['bare-mismatch.log']], [['rolling-restart']], [['diagnose', 'bare-mismatch.log']]])(
    'points from %j to inspect',
    async (args) => {
      const { code, stderr } = await runProgram(args, { cwd });
      expect([code, stderr]).toEqual([2, expect.stringContaining(`etcdoc inspect ${args.at(-1)}`)]);
    },
  );
});

test('a folder name that resembles "ENTRY in ARCHIVE" does not change how its files are read', async () => {
  const report = JSON.stringify({
    schema: 'etcdoc.diagnose/v1',
    results: [
      { id: 'health', verdict: 'ok', summary: 'all 3 members serve reads' },
      { id: 'backup', verdict: 'critical', summary: 'no snapshot was found' },
    ],
  });
  for (const folder of ['outage', 'outage in prod'])
    expect(await inspect(writeOne(`${folder}/etcdoc-diagnose.json`, report))).toMatchObject({ level: 'ok' });
});
