import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { alarmsNotChecked } from '../../../src/tools/diagnostics/logs.ts';
import {
  diagnoseLogs,
  makeLogLine,
  makeRoutineLine,
  makeSlowFsyncLine,
  makeStartupLines,
  toLogTime,
} from './log-files.ts';

const fixtures = join(import.meta.dirname, '../../fixtures/log-verdicts');
const reverse = (log: string) => `${log.trimEnd().split('\n').reverse().join('\n')}\n`;
const repeat = (count: number, toLine: (index: number) => string) =>
  Array.from({ length: count }, (_, index) => toLine(index)).join('');
const makeWarning = (seconds: number, message: string, fields = {}) => makeLogLine(seconds, message, fields, 'warn');
const makeJournalLine = (program: string, seconds: number, text: string) =>
  `${toLogTime(seconds)} cp-1 ${program}[9]: ${text.trimEnd()}\n`;
const background = repeat(30, makeRoutineLine);

const verdicts: Record<string, [verdict: string, summary: RegExp, note: string]> = {
  'name-not-resolved': ['critical', /^db-1.peers.example does not resolve .*start not finished/, 'DNS record'],
  'database-locked': ['critical', /^the database is locked by another process/, 'Last line: db file is flocked'],
  'leases-not-revoked': [
    'warning',
    /^etcd logged "failed to revoke lease: auth: invalid auth token" 10 times/,
    '10 times: invalid auth token',
  ],
  'k3s-address-changed': ['critical', /^the member list has \S+192.0.2.11.* now \S+192.0.2.57/, '--cluster-reset'],
  'k3s-in-a-container': ['critical', /^failed to join: K3s .*exited once .*unhealthy cluster/, 'journalctl -u k3s'],
  'api-server-expired-certificate': [
    'critical',
    /^etcd's certificate expired on 2026-03-03 .* by the API server/,
    '/var/log/pods/',
  ],
  'patroni-v2-api': ['warning', /^the client uses the v2 API .* by Patroni/, 'etcd3:'],
  'panic-logged-twice': ['critical', /^etcd exited once \(detected disallowed v2 WAL/, 'Go back to 3.5'],
  'exit-without-level': ['critical', /^service failed once .*ETCD_DATA_DIR/, 'Correct that setting'],
  'database-older-than-log': ['critical', /^database older than raft snapshot: etcd exited once/, 'etcdoc inspect'],
  'slow-disk-among-its-effects': [
    'warning',
    /^slow fdatasync 3 times/,
    'slow read index: Probably an effect of "slow fdatasync" at the same time. Example',
  ],
  'expired-certificate-and-a-scan': ['critical', /^the certificate of 192.0.2.40 expired on 2026-03-03/, 'port scan'],
  'journal-in-another-language': ['warning', /^slow fdatasync 3 times, longest 3.2 s$/, 'diagnose disk'],
  'etcdctl-exits': ['warning', /^etcdctl exited once .*ETCDCTL_CACERT\)$/, 'not etcd'],
};

test.each(readdirSync(fixtures))('%s has the right verdict in either order', async (name) => {
  const [verdict, summary, note] = verdicts[name.replace('.log', '')] ?? expect.fail('no expected verdict');
  const log = readFileSync(join(fixtures, name), 'utf8');
  // Only journal output comes reversed, and there every line has a timestamp.
  for (const result of [await diagnoseLogs(log), await diagnoseLogs(reverse(log.replace(/^\s*panic: .*/gm, '')))]) {
    expect(result.summary).toMatch(summary);
    expect(result.verdict).toBe(verdict);
    expect(result.notes.join('\n')).toContain(note);
  }
});

test('a bundle with a quiet log and a NOSPACE alarm is critical', async () => {
  const alarms = readFileSync(join(fixtures, '../saved-output/rancher-bundle/etcd/alarmlist'));
  const { verdict, summary, notes } = await diagnoseLogs({ 'etcd/alarmlist': alarms, 'etcd.log': background });
  expect(`${verdict} ${summary}`).toMatch(/^critical saved output: .*NOSPACE/);
  expect(notes[0]).toMatch(/etcd\/alarmlist.*etcdoc inspect/);
  expect((await diagnoseLogs({ 'etcd/alarmlist': '', 'etcd.log': background })).verdict).toBe('ok');
});

describe('a warning without a pattern', () => {
  const failure = (seconds: number) => makeWarning(seconds, 'failed to frobnicate', { error: `attempt ${seconds}` });

  test('is listed if it is rare, and a problem if it repeats or the log is an excerpt', async () => {
    expect(await diagnoseLogs(background + failure(1))).toMatchObject({
      verdict: 'ok',
      data: { otherWarnings: [{ count: 1 }] },
    });
    expect((await diagnoseLogs(background + repeat(3, failure))).verdict).toBe('warning');
    expect((await diagnoseLogs(failure(1))).verdict).toBe('warning');
  });

  test('is counted in full in a long log', async () => {
    expect((await diagnoseLogs(repeat(2700, failure))).summary).toMatch(/ 2700 times$/);
  });

  test('has one JSON kind and at most five rows, however many messages there are', async () => {
    const log = repeat(900, (index) => makeWarning(index, `failed to ${'x'.repeat(index % 300)}`));
    const { table, data } = await diagnoseLogs(log);
    expect(table?.rows).toHaveLength(5);
    expect(data).toMatchObject({ kinds: [{ id: 'other-warning', count: 900 }] });
  });

  test.each([
    '2025-03-04 10:00:00.000000 W | auth: invalid auth token: hunter2.17',
    '2025-03-04 10:00:00.000000 W | etcdserver: failed to apply request "authenticate:<password:\\"hunter2\\" >"',
    '2025-03-04 10:00:00.000000 C | pkg/flags: invalid environment variable ETCD_ROOT_PASSWORD=hunter2',
    makeLogLine(0, 'conflicting variable', { 'environment-variable': 'ETCD_A=hunter2', token: 'hunter2' }, 'fatal'),
    makeJournalLine('patroni', 0, "ERROR: invalid etcd config {'password': 'a hunter2'}"),
    makeJournalLine('patroni', 0, 'ERROR: etcd check failed: etcdctl --user root:hunter2 --password hunter2'),
    makeJournalLine('patroni', 0, 'ERROR: Request to server https://root:hunter2@db-1:2379 failed'),
  ])('is quoted without credentials: %s', async (log) => {
    const result = await diagnoseLogs(`${log}\n`);
    expect(result.verdict).toMatch(/warning|critical/);
    expect(JSON.stringify(result)).not.toContain('hunter2');
  });
});

describe('a start, a stop or an election', () => {
  const begin = (seconds: number) => makeLogLine(seconds, 'starting an etcd server');
  const published = (seconds: number, id: string) =>
    makeLogLine(seconds, 'published local member', { 'local-member-id': id });
  const peer = { 'remote-peer-id': 'a27c44d09e6b13f8' };
  const waiting =
    makeStartupLines(0) +
    makeLogLine(0, 'added remote peer', peer) +
    makeWarning(5, 'prober detected unhealthy status', peer);
  const joined = waiting + makeLogLine(9, 'peer became active', peer);
  const campaigns = repeat(3, (index) => makeLogLine(index, '1 is starting a new election at term 2'));
  const elected = makeLogLine(4, 'raft.node: 1 elected leader 2 at term 3');
  const voted = makeLogLine(3, '1 [logterm: 2, index: 9, vote: 0] cast MsgVote for 2 [logterm: 2, index: 9] at term 3');
  const lost = makeLogLine(3, 'raft.node: 1 lost leader 3 at term 3') + elected;
  const stop = makeLogLine(60, 'received signal; shutting down');

  test.each([
    [
      'stuck',
      makeStartupLines(0) + begin(9) + makeLogLine(40, 'recovering'),
      /^critical etcd did not finish starting \(last line: recovering\)$/,
    ],
    ['cut off', begin(0) + makeLogLine(1, 'recovering'), /^warning etcd did not finish starting/],
    [
      'stopped while stuck',
      begin(0) + makeLogLine(20, 'recovering') + stop + makeLogLine(61, 'closed'),
      /^critical .*line: recovering\)/,
    ],
    ['with a new member ID', makeStartupLines(0) + published(1, 'a1') + begin(9) + published(30, 'b2'), /^ok/],
    ['with a gap in the log', begin(0) + makeRoutineLine(300), /^ok/],
    ['before a peer has started', joined, /^ok/],
    ['with a peer that never starts', waiting, /^warning peer unreachable once/],
    [
      'with a peer that fails soon after',
      joined + makeWarning(11, 'peer became inactive', peer),
      /^warning peer unreachable once/,
    ],
    [
      'that closes its connections',
      stop + makeWarning(61, 'peer became inactive', peer),
      /^warning the log ends with etcd stopped$/,
    ],
    ['without a winner', campaigns, /^critical no quorum since at least .*: 3 elections without a winner$/],
    [
      'with a late winner',
      campaigns + makeLogLine(100, 'raft.node: 1 elected leader 2 at term 3'),
      /^critical no quorum for at least 2s from/,
    ],
    [
      'that a later stall cannot have caused',
      campaigns + makeLogLine(50, '1 is starting a new election at term 2') + makeSlowFsyncLine(51),
      /^critical no quorum since/,
    ],
    [
      'during a port scan',
      campaigns + makeWarning(0, 'rejected connection on client endpoint'),
      /^critical no quorum since/,
    ],
    [
      'with a disk error',
      stop + makeLogLine(61, 'failed to close WAL', {}, 'error') + makeStartupLines(70),
      /^warning .*close WAL/,
    ],
    ['with a winner', campaigns + elected, /^ok/],
    ['after a timeout', makeLogLine(3, '1 became pre-candidate at term 2') + lost, /^warning leader lost/],
    ['in which it only votes', voted + lost, /^ok/],
    ['after the leader crashed', makeWarning(1, 'peer became inactive', peer) + voted + lost, /also: leader lost/],
    ['on request', makeLogLine(3, '1 [term 2] received MsgTimeoutNow from 3') + lost, /^ok/],
  ])('%s', async (_, log, expected) => {
    for (const { verdict, summary } of [await diagnoseLogs(log), await diagnoseLogs(reverse(log))])
      expect(`${verdict} ${summary}`).toMatch(expected);
  });

  test('is not explained if it is routine', async () => {
    expect((await diagnoseLogs(makeStartupLines(0) + elected)).notes).toEqual([
      alarmsNotChecked,
      expect.stringMatching(/^Read: /),
    ]);
  });
});

describe('the headline', () => {
  test("is a problem at the end of one member's log, however long the others go on", async () => {
    expect(
      (await diagnoseLogs({ 'etcd-1.log': makeSlowFsyncLine(0), 'etcd-2.log': makeRoutineLine(9000) })).summary,
    ).toMatch(/^slow fdatasync/);
  });

  test('is the reason for the last exit, with its fields', async () => {
    const noise = repeat(50, (index) => makeWarning(index, 'request cluster ID mismatch'));
    const fields = { 'current-server-version': '3.5.9', 'data-dir': '/data' };
    const { summary, notes } = await diagnoseLogs(
      makeLogLine(0, 'first', {}, 'fatal') + noise + makeLogLine(60, 'invalid downgrade', fields, 'fatal'),
    );
    expect(summary).toMatch(
      /^etcd exited 2 times \(last: invalid downgrade \(current-server-version 3.5.9, \/data\)\)/,
    );
    expect(notes).toContain('An earlier exit had another reason: first');
  });

  test('is the cause, whatever the counts of its effects', () => {
    const effects = [
      'request stats',
      'apply request took too long',
      '1 is starting a new election at term 2',
      'failed to revoke lease',
      'leader failed to send out heartbeat on time',
    ];
    return fc.assert(
      fc.property(fc.array(fc.constantFrom(...effects), { maxLength: 60, size: 'max' }), async (messages) => {
        const log = messages.map((message) => makeWarning(1, message, { took: '3s' })).join('') + makeSlowFsyncLine(2);
        expect((await diagnoseLogs(log)).summary).toMatch(/^slow fdatasync once/);
      }),
      { numRuns: 20 },
    );
  });
});

describe('the log of another program', () => {
  const refused = (program: string, seconds: number) =>
    makeJournalLine(program, seconds, 'level=error msg="Failed: dial tcp 127.0.0.1:2379: connect: connection refused"');
  const connected = makeJournalLine('rke2', 5, 'level=info msg="etcd data store connection OK"');
  const multiLine = (error: string) =>
    ['grpc: addrConn.createTransport failed to connect to {', '  "Addr": "127.0.0.1:2379",', `}. Err: ${error}`]
      .map((line) => makeJournalLine('k3s', 1, line))
      .join('');
  const etcd = makeJournalLine('etcd', 0, makeRoutineLine(0));

  test.each([
    ['without errors', connected, /^unknown .*this is the log of RKE2$/],
    ['with errors before it connected', etcd + refused('rke2', 1) + connected, /^ok/],
    [
      'with errors after it connected',
      etcd + connected + refused('rke2', 9),
      /^warning etcd unreachable once \(logged by RKE2/,
    ],
    [
      'that embeds etcd',
      `${makeRoutineLine(0)}level=warning msg="Errors present on etcd cluster: memberID:1 alarm:NOSPACE"\n`,
      /^critical quota exceeded/,
    ],
    ['with errors long before it connected', etcd + refused('rke2', -200) + connected, /^warning etcd unreachable/],
    ['with old errors', refused('rke2', -9000) + connected, /^unknown/],
    ['with a multi-line error', etcd + multiLine('x509: certificate has expired'), /^critical etcd's certificate/],
    ['with a harmless multi-line error', etcd + multiLine('context canceled'), /^ok/],
    [
      'with a full backup disk',
      etcd + makeJournalLine('k3s', 1, 'level=error msg="Failed to take etcd snapshot: no space left on device"'),
      /^warning backup failed/,
    ],
    ['that could use another etcd', etcd + refused('shop', 1), /^ok/],
    ['that is all there is', refused('shop', 1), /^warning etcd unreachable once \(logged by shop/],
    [
      'about a pod named etcd',
      etcd + makeJournalLine('k3s', 1, 'E0304 10:00:01.000000 9 pod_workers.go:1] failed to start "etcd": timed out'),
      /^ok/,
    ],
    [
      'with a canceled dial',
      etcd +
        makeJournalLine(
          'k3s',
          1,
          'W0304 10:00:01.000000 9 logging.go:1] addrConn: dial tcp 127.0.0.1:2379: operation was canceled',
        ),
      /^ok/,
    ],
    [
      'with a crash of etcdutl',
      'panic: page 3 already freed\n\ngoroutine 1 [running]:\ngo.etcd.io/etcd/etcdutl/v3/snapshot.Status()\n',
      /^unknown .*log of etcdutl/,
    ],
    [
      'with a fatal error that a slow disk caused',
      makeJournalLine('k3s', 1, makeSlowFsyncLine(1)) +
        makeJournalLine('k3s', 9, `time="${toLogTime(9)}" level=fatal msg="leaderelection lost for k3s"`),
      /^critical slow fdatasync .*K3s exited/,
    ],
  ])('%s', async (_, log, expected) => {
    const { verdict, summary } = await diagnoseLogs(log);
    expect(`${verdict} ${summary}`).toMatch(expected);
  });
});

test.each([
  ...['Mär', 'mars', 'mrt', ' 3月', ' 3월', 'мар', 'bře', 'maalis', 'de març', 'Thg 3', 'Μαρ', 'มี.ค.'].map((name) => [
    name,
    '-03-04T',
  ]),
  ...['oct.', 'okt', 'Okt', 'out', 'paź', 'Eki', '10月', 'okt  '].map((name) => [name, '-10-04T']),
  ['мая', '-05-04T'],
  ['lapkr.', 'null'],
])('a journal line with the month "%s" is read', async (month, date) => {
  const { summary, data } = await diagnoseLogs(
    `${month} 04 09:12:05 db-1 etcd[6]: sync duration of 3s, expected less than 1s\n`,
  );
  expect(summary).toMatch(/^slow fdatasync once/);
  expect(String((data as { from: unknown }).from)).toContain(date);
});
