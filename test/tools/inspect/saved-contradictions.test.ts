import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { createShape } from '../../../src/model/sample/metric-set.ts';
import type { StatusSample } from '../../../src/model/sample/sample.ts';
import { assessSavedCluster } from '../../../src/tools/inspect/model/saved/assess.ts';
import { roundIdLikeJq } from '../../../src/tools/inspect/model/saved/evidence.ts';
import { formatSavedDetails, toSavedJson } from '../../../src/tools/inspect/report/saved-report.ts';
import { buildSavedCluster } from '../../../src/tools/inspect/saved/build-sample.ts';
import { parseSavedFiles } from '../../../src/tools/inspect/saved/parse-file.ts';
import type { SavedRecord } from '../../../src/tools/inspect/saved/records.ts';

/** Each list is the output of one command. */
function assess(...commands: readonly (readonly SavedRecord[])[]) {
  const records = commands.flatMap((rows, run) => rows.map((row) => ({ ...row, file: 'paste', folder: '', run })));
  const result = assessSavedCluster(buildSavedCluster(records, []));
  const report = { ...result, files: [], paths: [], logPaths: [], skippedPaths: [] };
  const checks = result.findings.filter(({ severity }) => severity !== 'info').map(({ check }) => check);
  const text = `${result.headline}. ${formatSavedDetails(report, false)}`.replace(/\s+/g, ' ');
  return { ...result, verdict: [result.level, ...checks].join(' '), text, json: toSavedJson(report) };
}

function assessFixture(name: string) {
  const text = readFileSync(new URL(`../../fixtures/files/${name}`, import.meta.url), 'utf8');
  const runs = Map.groupBy(parseSavedFiles([{ name, text }]), ({ run }) => run);
  return assess(...runs.values());
}

type RowOptions = Partial<Record<'term' | 'index' | 'revision' | 'size' | 'inUse', number>> &
  Partial<Record<'host' | 'leader', string>>;

/** Member `a` is the leader by default. A row with a revision models JSON output; one without models a table. */
function makeStatus(id: string, options: RowOptions = {}): Extract<SavedRecord, { kind: 'status' }> {
  const { host = id, leader = 'a', term = 2, index = 9000, revision, size = 5e6, inUse } = options;
  const sample: StatusSample = {
    version: '3.5.30',
    leaderId: revision !== undefined || leader === id ? leader : undefined,
    term: BigInt(term),
    raftIndex: BigInt(index),
    appliedIndex: BigInt(index),
    revision: BigInt(revision ?? 0),
    dbSizeBytes: size,
    dbInUseBytes: inUse,
    learner: false,
    errors: [],
    rttSeconds: 0,
  };
  return { kind: 'status', id, endpoint: `https://${host}:2379`, status: sample, isExact: revision !== undefined };
}

const makeLeaderStatus = (id: string, options: RowOptions = {}) => makeStatus(id, { ...options, leader: id });
const makeCluster = (...options: RowOptions[]) => ['a', 'b', 'c'].map((id, index) => makeStatus(id, options[index]));
const idle = makeCluster();
const busy = makeCluster({ index: 9000 }, { index: 9004 }, { index: 9003 });

const makeMemberList = (ids: string, domain = ''): SavedRecord[] =>
  [...ids].map((id) => {
    const [peerUrls, clientUrls] = [[`https://${id}:2380`], [`https://${id}${domain}:2379`]];
    return { kind: 'member', id, name: id, peerUrls, clientUrls, learner: false };
  });

function makePartialStatus(id: string, options: RowOptions = {}, cells: object = {}): SavedRecord {
  const row = makeStatus(id, options);
  const sample = { ...row.status, leaderId: undefined, ...cells };
  return { ...row, kind: 'partial-status', id: undefined, status: sample, isLeader: row.status.leaderId === id };
}

function makeMetricsPage(id: string | undefined, series: Readonly<Record<string, number>>): SavedRecord[] {
  const set = { shape: createShape(Object.keys(series)), values: Float64Array.from(Object.values(series)) };
  return [{ kind: 'page', id, endpoint: '', set }];
}

const makeLeaderPage = (id: string, index: number) =>
  makeMetricsPage(id, {
    etcd_server_has_leader: 1,
    etcd_server_is_leader: 1,
    etcd_server_proposals_committed_total: index,
  });

/** One row for each letter of `values`. */
const makeHashes = (values: string, revisions: number[] = [], compactRevisions: number[] = []): SavedRecord[] =>
  [...values].map((hash, index) => {
    const [revision, compactRevision] = [revisions[index], compactRevisions[index]];
    return { kind: 'hash', endpoint: `https://${'abc'[index]}:2379`, id: undefined, hash, revision, compactRevision };
  });

type Case = [name: string, verdict: string, ...commands: SavedRecord[][]];
const expectVerdict = (...[, verdict, ...commands]: Case) => expect(assess(...commands).verdict).toBe(verdict);

describe('a repeated member id', () => {
  const at = (host: string, options: RowOptions = {}) => makeLeaderStatus('a', { ...options, host });
  const defaultId = '8e9e05c52164694d';
  test.each<Case>([
    ['with an index that goes back', 'critical duplicate-id', [at('x'), at('y', { index: 8999 })]],
    ['with a revision that goes back', 'critical duplicate-id', [at('x', { revision: 5 }), at('y', { revision: 4 })]],
    ['with a far higher index', 'warning duplicate-id', [at('x', { index: 5 }), at('y')]],
    ['with a smaller file', 'warning duplicate-id', [at('x'), at('y', { size: 4e6 })]],
    ['as the leader on three hosts', 'warning duplicate-id', [at('x')], [at('y')], [at('z')]],
    [
      'of default flags',
      'warning duplicate-id',
      [makeLeaderStatus(defaultId, { host: 'x', index: 8 })],
      [makeLeaderStatus(defaultId)],
    ],
    ['that goes back behind one address', 'warning duplicate-id', [at('x'), at('x', { index: 4 })]],
    ['at localhost, its host and a Service', 'ok', [at('localhost'), at('x'), at('service', { index: 9007 })]],
    ['behind a load balancer', 'ok', [...idle, at('lb1', { index: 9001 }), at('lb2', { index: 9002 })]],
    ['in a later command', 'ok', idle, makeCluster({ index: 20_000 }, { index: 20_000 }, { index: 20_000 })],
    ['in an earlier command', 'ok', [at('x')], [at('service', { index: 20 })]],
  ])('%s is %s', expectVerdict);

  test.each(['txt', 'json'])('is shown as three leaders (%s)', (extension) => {
    const { verdict, json, claims } = assessFixture(`same-id-three-leaders.${extension}`);
    expect([verdict, claims]).toEqual(['critical duplicate-id', []]);
    expect(json.savedOutput.members).toMatchObject(Array(3).fill({ id: '81503e5569e3054d', role: 'leader' }));
  });
});

describe('leaders', () => {
  test.each<Case>([
    [
      'of one term in two commands',
      'critical split-view',
      [makeLeaderStatus('a')],
      [makeLeaderStatus('b', { index: 20 })],
    ],
    [
      'that followers name',
      'critical split-view',
      [makeStatus('c', { revision: 1 }), makeStatus('d', { revision: 1, leader: 'b' })],
    ],
    [
      'of three terms',
      'critical split-view',
      [makeLeaderStatus('a'), makeLeaderStatus('b', { term: 3 }), makeLeaderStatus('c', { term: 4 })],
    ],
    [
      'of two terms in one command',
      'warning split-view',
      [makeLeaderStatus('a'), makeLeaderStatus('b', { term: 3, index: 9001 })],
    ],
    [
      'with other histories',
      'critical split-view',
      [makeLeaderStatus('a')],
      [makeLeaderStatus('b', { term: 3, index: 20 })],
    ],
    [
      'with masked ids',
      'critical split-view',
      ['a', 'b'].map((id) => makePartialStatus(id, { host: 'xxx', leader: id })),
    ],
    ['before and after an election', 'ok', [makeLeaderStatus('a')], [makeLeaderStatus('b', { term: 3, index: 9001 })]],
    ['after and before an election', 'ok', [makeLeaderStatus('b', { term: 3, index: 9001 })], [makeLeaderStatus('a')]],
    [
      'that only jq tells apart',
      'ok',
      ...['c6c7ebb7fc57f4de', roundIdLikeJq('c6c7ebb7fc57f4de')].map((id) => [
        makeStatus('b', { revision: 1, leader: id }),
      ]),
    ],
    ['on a page at the same index', 'critical split-view', idle, makeLeaderPage('b', 9000)],
    ['on two pages', 'warning split-view', makeLeaderPage('a', 5), makeLeaderPage('b', 9)],
    ['on three pages', 'critical split-view', makeLeaderPage('a', 5), makeLeaderPage('b', 9), makeLeaderPage('c', 7)],
    ['on a page and in the status', 'ok', idle, makeLeaderPage('a', 9500)],
  ])('%s are %s', expectVerdict);

  test('are all shown as leaders', () => {
    const { verdict, members } = assessFixture('three-leaders.txt');
    expect([verdict, ...members.map(({ role }) => role)]).toEqual([
      'critical split-view',
      'leader',
      'leader',
      'leader',
    ]);
  });
});

test.each<Case>([
  ['two member lists in one paste', 'warning cluster-mismatch', makeMemberList('abc'), makeMemberList('ab'), idle],
  [
    'one id with different URLs',
    'warning cluster-mismatch',
    makeMemberList('a'),
    makeMemberList('a', '.other'),
    [makeLeaderStatus('a')],
  ],
  ['a status of an unlisted member', 'warning cluster-mismatch', makeMemberList('abd'), idle],
  ['an unlisted leader', 'warning cluster-mismatch', makeMemberList('b'), [makeStatus('b', { revision: 5 })]],
  ['the same list twice', 'ok', makeMemberList('abc'), makeMemberList('cba'), idle],
  [
    'a page of another version',
    'warning version-skew',
    idle,
    makeMetricsPage('a', { 'etcd_server_version{server_version="3.6.9"}': 1 }),
  ],
  ['masked ids', 'ok', ['a', 'b', 'c'].map((id) => makePartialStatus(id))],
  ['masked ids and a list', 'ok', makeMemberList('abc'), ['a', 'b', 'c'].map((id) => makePartialStatus(id))],
  ['a follower without its errors', 'unknown', [makePartialStatus('b', {}, { errors: undefined })]],
  [
    'a cut row without a leader',
    'critical no-leader',
    [makePartialStatus('b', {}, { term: undefined, errors: ['no leader'] })],
  ],
  [
    'an alarm without a member',
    'critical alarm-nospace',
    [{ kind: 'alarms', alarms: [{ memberId: '0', type: 'NOSPACE' }] }],
  ],
])('%s: %s', expectVerdict);

describe('the data of members', () => {
  const revisions = (...values: number[]) => makeCluster(...values.map((revision) => ({ revision })));
  const sizes = (...values: number[]) => makeCluster(...values.map((size) => ({ size })));
  const inUse = (...values: number[]) => makeCluster(...values.map((value) => ({ size: 1e9, inUse: value })));
  test.each<Case>([
    ['a few revisions behind', 'critical revision-lag', revisions(51, 51, 47)],
    ['far ahead', 'critical revision-lag', revisions(8000, 51, 51)],
    ['one revision apart', 'warning revision-lag', revisions(51, 51, 50)],
    ['with a newer table', 'critical revision-lag', revisions(51, 51, 47), busy],
    ['under load', 'ok', makeCluster({ revision: 50 }, { revision: 57, index: 9007 }, { revision: 55, index: 9006 })],
    ['with a nearly empty file', 'warning size-mismatch', sizes(1.4e9, 1.4e9, 20e3)],
    ['with little in use', 'warning size-mismatch', inUse(8e8, 8e8, 1e8)],
    ['with a small file and equal hashes', 'ok', sizes(1.4e9, 1.4e9, 20e3), makeHashes('111')],
    ['after one defragmentation', 'ok', sizes(1.4e9, 1.4e9, 9e7)],
    ['after two defragmentations', 'ok', sizes(1.4e9, 9e6, 9e6)],
    ['just after a compaction', 'ok', inUse(12e6, 13e6, 434e3)],
    ['with two nearly empty files', 'warning size-mismatch size-mismatch', sizes(1.4e9, 20e3, 20e3)],
    ['with denser pages', 'ok', inUse(1e9, 1e9, 5.5e8)],
  ])('%s is %s', expectVerdict);

  test('is the headline, and a shared warning comes once and last', () => {
    const { headline, text, json } = assessFixture('revision-differs.txt');
    expect(headline).toMatch(/data has diverged.* 413,140 revisions behind .*\(and 1 more problem\)$/);
    expect(text.match(/runs 3.4.20/g)).toHaveLength(1);
    expect(json.judgement.notes.map(({ check }) => check)).toEqual([
      'revision-lag',
      ...Array(3).fill('version-advisory'),
    ]);
  });
});

describe('hashes', () => {
  test.each<Case>([
    ['that differ at one revision', 'critical hash-mismatch', makeHashes('112', [5, 5, 5], [3, 3, 3])],
    [
      'that differ in separate commands',
      'critical hash-mismatch',
      ...makeHashes('12', [5, 5], [3, 3]).map((row) => [row]),
    ],
    ['that differ with --rev under load', 'critical hash-mismatch', busy, makeHashes('112', [5, 7, 9], [3, 3, 3])],
    ['with other compactions', 'unknown', idle, makeHashes('112', [5, 5, 5], [3, 3, 4])],
    ['with a revision that goes back', 'warning hash-mismatch', makeHashes('112', [51, 51, 47])],
    ['with a revision that can be a write', 'unknown', idle, makeHashes('122', [47, 51, 51])],
    ['with revisions under load', 'ok', busy, makeHashes('123', [5, 9, 8])],
    ['with one odd revision under load', 'unknown', busy, makeHashes('112', [5, 5, 6])],
    ['without revisions while idle', 'warning hash-mismatch', idle, makeHashes('112')],
    ['in an order that writes do not give', 'warning hash-mismatch', makeHashes('121')],
    ['without revisions or status', 'unknown', makeHashes('112')],
    [
      'with masked endpoints',
      'warning hash-mismatch',
      idle,
      makeHashes('112').map((row) => ({ ...row, endpoint: 'xxx:2379' })),
    ],
    ['that all differ under load', 'ok', busy, makeHashes('123')],
    ['of which one differs under load', 'unknown', busy, makeHashes('112')],
    ['that are equal in each command', 'ok', idle, makeHashes('111'), makeHashes('222')],
    ['that are equal, without a status', 'unknown', makeHashes('111')],
  ])('%s are %s', expectVerdict);

  test('say what they prove', () => {
    expect(assess(makeHashes('111')).headline).toMatch(/^The hashes are equal, but/);
    expect(assess(idle, makeHashes('112')).headline).toMatch(/hash of c:2379 differs.*writes can explain/);
    expect(assess(busy, makeHashes('123', [5, 9, 8])).text).toMatch(/cannot be compared.*--rev 5/);
  });
});

describe("etcdctl's own failure", () => {
  const makeClientError = (error: string): SavedRecord => ({ kind: 'client-error', error });
  const health = (host: string, error = 'context deadline exceeded'): SavedRecord => ({
    kind: 'health',
    endpoint: `${host}:2379`,
    error,
  });
  test.each([
    'connection closed',
    'error reading server preface: EOF',
    'remote error: tls: bad certificate',
    'x509: certificate signed by unknown authority',
    'tls: first record does not look like a TLS handshake',
    'etcdserver: permission denied',
  ])('%s leaves the member unknown', (error) => {
    for (const rows of [[makeClientError(error), health('a')], [health('a', error)]]) {
      const { verdict, headline, members } = assess(rows);
      expect([verdict, members[0]?.state]).toEqual(['unknown', 'unknown']);
      expect(headline).toMatch(/TLS|credentials/);
    }
  });

  test.each<Case>([
    [
      'with a refused connection',
      'critical member-down',
      [makeClientError('dial tcp a:2379: connection refused'), health('a')],
    ],
    [
      'with a hung handshake',
      'critical member-down',
      [makeClientError('handshake failed: context deadline exceeded'), health('a')],
    ],
    ['beside a real timeout', 'critical member-down', [makeClientError('EOF'), health('a'), health('b')]],
    ['at one endpoint only', 'warning endpoint-down', [makeClientError('EOF'), health('a', ''), health('b')]],
    [
      'with an expired certificate',
      'warning endpoint-down',
      [makeClientError('x509: certificate has expired'), health('a')],
    ],
    ['before a successful attempt', 'ok', [makeClientError('EOF'), health('a')], [health('a', '')]],
  ])('%s is %s', expectVerdict);
});

test('a timeout of every endpoint suggests TLS options first', () =>
  expect(assess([{ kind: 'status-error', endpoint: 'a:2379', error: 'context deadline exceeded' }]).text).toMatch(
    / do No endpoint responded.*TLS/,
  ));

describe('an excerpt of a histogram', () => {
  const excerpt = (buckets: Record<string, number>) =>
    makeMetricsPage(
      undefined,
      Object.fromEntries(
        Object.entries(buckets).map(([le, count]) => [
          `etcd_disk_wal_fsync_duration_seconds_bucket{le="${le}"}`,
          count,
        ]),
      ),
    );
  test.each<Case>([
    ['with a stall', 'warning wal-fsync-p99', excerpt({ 0.064: 9990, 4.096: 9999, 8.192: 10_000 })],
    ['with many slow calls', 'critical wal-fsync-p99', excerpt({ 0.512: 900, 1.024: 1000 })],
    ['with few slow calls', 'unknown', excerpt({ 0.064: 9999, 0.128: 10_000 })],
    ['of the fast buckets', 'unknown', excerpt({ 0.001: 9000, 0.002: 10_000 })],
    ['without its middle', 'unknown', excerpt({ 0.001: 10, 4.096: 10_000, '+Inf': 10_000 })],
    ['of the last buckets', 'unknown', excerpt({ 4.096: 10_000, '+Inf': 10_000 })],
  ])('%s is %s', expectVerdict);
});

test('claims the newest leader and the cluster id, unless jq rounded them', () => {
  const newer = [makeLeaderStatus('b', { term: 3, index: 9001 })];
  expect(assess(idle, newer, [{ kind: 'cluster', clusterId: '7' }])).toMatchObject({
    claims: [{ clusterId: '7', leader: { id: 'b', term: 3 } }],
    hasAlarmList: true,
  });
  expect(assess(idle, [makeStatus('c', { term: 3, index: 9001, leader: 'b' })]).claims).toEqual([]);
  expect(assess([makePartialStatus('a')]).claims).toEqual([]);
  expect(assessFixture('revision-differs.txt').claims).toEqual([]);
});

test('does not say that unread output shows no problem', () =>
  expect(assess([{ kind: 'gap', reason: 'it is truncated' }])).toMatchObject({
    headline: "No member's health could be read from the saved output",
    hasAlarmList: false,
  }));

test.each([
  ['hashkv-table.txt', 'warning hash-mismatch', /hash of 127.0.0.1:14220 differs.*writes can explain/],
  ['hashkv.json', 'warning hash-mismatch', /hash of 127.0.0.1:14220 differs.*51 \/ 47/],
  ['one-database-nearly-empty.txt', 'warning size-mismatch', /^192.0.2.13:2379: .*20K.*defragmented/],
  ['health-without-tls.txt', 'unknown', /^etcdctl's TLS options.*connection closed/],
  ['fsync-buckets-excerpt.txt', 'warning wal-fsync-p99', /223 WAL fsyncs .*over 64 ms, and 1 over 4.1 s/],
  ['alarm-masked-ids.txt', 'critical alarm-nospace', /^Alarm NOSPACE/],
  ['talos-status.txt', 'ok', /^No problem found/],
])('%s is %s', (name, verdict, headline) =>
  expect(assessFixture(name)).toMatchObject({ verdict, headline: expect.stringMatching(headline) }),
);
