import { readFileSync } from 'node:fs';
import { join } from 'node:path';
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

type Input = Parameters<typeof diagnoseLogs>[0];

const read = (name: string) => readFileSync(join(import.meta.dirname, '../../fixtures/files', name), 'utf8');
const reverse = (log: string) => `${log.trimEnd().split('\n').reverse().join('\n')}\n`;
const makeWarning = (seconds: number, message: string, fields = {}) => makeLogLine(seconds, message, fields, 'warn');
const makeJournalLine = (program: string, seconds: number, text: string) =>
  `${toLogTime(seconds)} cp-1 ${program}[9]: ${text.trimEnd()}\n`;
const diagnose = async (input: Input) => {
  const { verdict, summary } = await diagnoseLogs(input);
  return `${verdict} ${summary}`;
};
const healthy = makeStartupLines(0) + makeRoutineLine(5);

test.each([
  ['quorum-lost.log', /^critical no quorum since 2026-12-30 09:44: no response from peers 687c\w+ and cb41\w+;/],
  [
    'no-quorum-short.log',
    /^critical no quorum since at least .* 33ce\w+ \(192.0.2.115:2380\), and about 34,908 elections/,
  ],
  ['sigterm-after-start.log', /^warning the log ends with etcd stopped by SIGTERM, 5s after it began to serve$/],
  [
    'large-lists.log',
    /^warning slow apply .*large responses, up to 86M for secrets \(90 keys from \/registry\/secrets\/\)/,
  ],
  ['hint-after-error.log', /^critical etcd exited once \(--initial-cluster must include/],
  ['join-no-route.log', /^critical etcd unreachable .*no route to host.*also: failed to join/],
  ['rke2-crash-loop.log', /^critical RKE2 exited once \(.*newer than datastore.*restart counter is at 7$/],
  ['rke2-fatal-only.log', /^critical RKE2 exited once \(.*newer than datastore/],
  ['bare-mismatch.log', /^critical cluster id mismatch \(quoted in a.log: .*got dfc9/],
  ['bare-expired.log', /^critical a certificate expired on 2023-12-03/],
  ['healthy-metrics.txt', /^unknown no etcd log line was found$/],
])('%s has its decisive fact first, in either order', async (name, expected) => {
  expect(await diagnose(read(name))).toMatch(expected);
  expect(await diagnose(reverse(read(name)))).toMatch(expected);
});

describe('a program that manages etcd', () => {
  const fatal = (seconds: number, program = 'rke2') => makeJournalLine(program, seconds, 'level=fatal msg="bad token"');
  const ready = (seconds: number) => makeJournalLine('rke2', seconds, 'level=info msg="rke2 is up and running"');
  const systemd = (seconds: number, text: string) => makeJournalLine('systemd', seconds, text);
  const failed = (seconds: number) =>
    systemd(seconds, 'rke2-server.service: Main process exited, code=killed, status=9/KILL') +
    systemd(seconds, "rke2-server.service: Failed with result 'signal'.");
  const stopping = systemd(8, 'Stopping Rancher Kubernetes Engine v2 (server)...');
  const talos = (seconds: number, text: string) =>
    `192.0.2.1: user: warning: [${toLogTime(seconds)}]: [talos] service[etcd]${text}\n`;
  const preStage = talos(9, '(Failed): Failed to run pre stage: failed to pull image');
  const k0s = (rest: string) => makeJournalLine('k0s', 9, `time="2025-03-04 10:00:09" ${rest}`);

  test.each([
    ['that exited long ago', fatal(-9000), /^critical RKE2 exited once \(bad token\)$/],
    ['that started again', fatal(9) + ready(20), /^warning RKE2 exited once \(bad token\), but started again later$/],
    [
      'that started again long ago',
      fatal(-9000) + ready(-8000),
      /^warning no problems .*earlier: RKE2 exited \(bad token\)$/,
    ],
    ['that exited after its start', ready(1) + fatal(9), /^critical RKE2 exited/],
    ['that was killed', failed(9), /^critical RKE2 exited once \(Main process exited, code=killed/],
    ['that was killed after an earlier error', fatal(9) + ready(20) + failed(99), /^critical RKE2 exited once \(Main/],
    [
      'with only a restart counter',
      systemd(9, 'rke2-server.service: Scheduled restart job, restart counter is at 2.'),
      /^critical .*counter is at 2\)$/,
    ],
    ['that was restarted on request', stopping + fatal(9) + failed(9) + ready(30), /^ok/],
    [
      'that was stopped and failed to start',
      stopping + systemd(9, 'Starting rke2-server.service') + fatal(12) + ready(30),
      /^warning RKE2/,
    ],
    [
      'that logs a sentence',
      makeJournalLine('rke2', 9, 'this server is not a member of the etcd cluster'),
      /^critical server not in member list/,
    ],
    ['that runs', ready(9), /^ok/],
    [
      'MicroShift',
      makeJournalLine('microshift', 9, 'F0304 10:00:09.000000 9 run.go:1] bad config'),
      /^critical MicroShift exited once \(bad config\)/,
    ],
    [
      'k0s',
      makeJournalLine('k0s', 9, 'Error: invalid node config'),
      /^critical k0s exited once \(invalid node config\)/,
    ],
    [
      'k0s, about etcd',
      k0s('level=warning msg="exit status 1" component=etcd'),
      /^critical service failed once.*code 1/,
    ],
    ['Talos', preStage, /^critical service failed once \(last line: Failed to run pre stage: failed to pull image\)/],
    [
      'Talos, later healthy',
      preStage + talos(30, '(Running): Health check successful'),
      /^warning service failed once/,
    ],
    [
      'Talos, healthy',
      talos(1, '(Waiting): Waiting for service "cri"') + talos(9, '(Running): Health check successful'),
      /^ok/,
    ],
    [
      'etcd-manager',
      makeJournalLine('etcd-manager', 9, 'F0304 10:00:09.000000 9 main.go:1] no volume'),
      /^critical etcd-manager exited once \(no volume\)/,
    ],
    ['but not any other program', fatal(9, 'containerd'), /^ok/],
  ])('%s', async (_, log, expected) => {
    expect(await diagnose(makeJournalLine('etcd', 0, makeRoutineLine(0)) + log)).toMatch(expected);
    expect(await diagnose({ 'etcd.log': healthy, 'journal.txt': reverse(log) })).toMatch(expected);
  });
});

describe('text that is not a log', () => {
  test.each([
    ['metrics', read('healthy-metrics.txt')],
    ['a table', '| https://192.0.2.1:2379 | 8e9e05c52164694d | 3.5.9 | etcdserver: request timed out |\n'],
    ['a row', 'https://192.0.2.1:2379, 8e9e05c52164694d, 3.5.9, 20 kB, etcdserver: request timed out\n'],
    ['settings', '{\n  "name": "etcd-1",\n  "log-level": "info"\n}\n'],
    ['a command', "$ journalctl -u etcd | grep 'mvcc: database space exceeded'\n"],
    ['settings and totals', 'etcd --fail-fast\netcd1 : ok=5 unreachable=0 failed=0\n'],
  ])('gives no finding: %s', async (_, text) => {
    expect(await diagnose(text)).toBe('unknown no etcd log line was found');
    expect(await diagnose({ 'etcd.log': healthy, 'etcd-notes.txt': text })).toMatch(/^ok/);
    expect(await diagnose(`${healthy}\n${text}`)).toMatch(/^ok/);
  });

  test.each([
    ['When we write, we get "etcdserver: mvcc: database space exceeded" (my key is hunter2).', 'quota exceeded'],
    [
      'Our members log this:\n> request cluster ID mismatch (got dfc9373077e01b35 want 3b7efc3170756a6b)',
      'cluster id mismatch',
    ],
    ['My log says: the member has been permanently removed from the cluster', 'member removed'],
  ])('is critical if it quotes a decisive message: %s', async (text, title) => {
    for (const input of [`${healthy}\n${text}\n`, `My etcd is broken, and I do not know why.\n${text}\n`]) {
      expect(await diagnose(input)).toMatch(new RegExp(`^critical ${title} \\(quoted in a.log: `));
      expect(JSON.stringify(await diagnoseLogs(input))).not.toContain('hunter2');
    }
  });

  test("counts another program's decisive message next to a quiet log", async () => {
    const app = makeJournalLine('shop', 1, 'put failed: etcdserver: mvcc: database space exceeded');
    expect(await diagnose({ 'etcd.log': healthy, 'shop.log': app })).toMatch(/quota exceeded once \(logged by shop/);
  });

  test.each([
    'apply request took too long',
    'wal: sync duration of 3.1s, expected less than 1s',
    'etcdserver: request timed out',
  ])('is a warning if it quotes another message: %s', async (text) => {
    expect(await diagnose(`${text}\n`)).toMatch(/^warning .*quoted in a.log/);
    expect(await diagnose({ 'etcd.log': healthy, 'notes.txt': `${text}\n` })).toMatch(/^warning .*quoted in notes.txt/);
  });
});

describe('the logs of all members', () => {
  const names = ['etcd-m1.log', 'etcd-m2.log', 'etcd-m3.log'];
  const edit = (change: (log: string, name: string) => string) =>
    Object.fromEntries(names.map((name) => [name, change(read(`rolling-restart/${name}`), name)]));
  const editFirst = (change: (log: string) => string) => edit((log, name) => (name === names[0] ? change(log) : log));

  test('show that a rolling restart was clean', async () => {
    for (const files of [edit((log) => log), edit(reverse)]) {
      expect(await diagnose(files)).toMatch(
        /^ok .*; clean rolling restart of m1, m2 and m3, each down for at most 9.4s$/,
      );
      expect((await diagnoseLogs(files)).table?.rows).toHaveLength(4);
    }
  });

  test.each([
    ['a kill', editFirst((log) => log.replace(/.*received signal.*\n/, '')), /^warning peer unreachable/],
    [
      'a member that does not return',
      editFirst((log) => log.slice(0, log.indexOf('\n', log.indexOf('closed etcd server')))),
      /^warning peer unreachable.*stopped on m1/,
    ],
    ['a missing log', editFirst(() => ''), /^warning peer unreachable/],
    [
      'a peer that was lost before its stop',
      editFirst((log) => log.replace('09:44:22.715269', '09:44:27.715269')),
      /^warning peer unreachable/,
    ],
    [
      'stops that overlap',
      editFirst((log) => log.replaceAll('T09:44:31.', 'T09:44:43.')),
      /^warning no quorum for \S+: m1 and m2 were stopped at the same time/,
    ],
  ])('do not excuse %s', async (_, files, expected) => expect(await diagnose(files)).toMatch(expected));

  const run = (seconds: number, name: string, id: string, cluster: string, leader = id) =>
    makeStartupLines(seconds, name) +
    makeLogLine(seconds, 'starting local member', { 'local-member-id': id, 'cluster-id': cluster }) +
    (leader === id ? makeLogLine(seconds + 1, `${id} became leader at term 2`) : '') +
    makeLogLine(seconds + 1, `raft.node: ${id} elected leader ${leader} at term 2`) +
    makeRoutineLine(seconds + 100);
  const other = run(500, 'm2', 'b2', 'c2', 'a2');

  test.each([
    [
      'two clusters',
      { a: run(0, 'm1', 'a1', 'c1'), b: run(0, 'm2', 'b1', 'c2') },
      /^warning the files are from 2 clusters: c1 \(m1\), c2 \(m2\)$/,
    ],
    [
      'two clusters in one file',
      run(0, 'm1', 'a1', 'c1') + run(0, 'm2', 'b1', 'c2'),
      /^warning the files are from 2 clusters/,
    ],
    [
      'two leaders of a term',
      { a: run(0, 'm1', 'a1', 'c1'), b: run(0, 'm2', 'b1', 'c1') },
      /^critical the files name 2 leaders for term 2/,
    ],
    [
      'hosts with default flags',
      { a: run(0, 'default', 'a1', 'c1'), b: run(7, 'default', 'a1', 'c1') },
      /^critical the files name 2 leaders/,
    ],
    ['two copies of a log', { a: run(0, 'default', 'a1', 'c1'), b: run(0, 'default', 'a1', 'c1') }, /^ok/],
    ['a restore within a log', { a: run(0, 'm1', 'a1', 'c1') + run(500, 'm1', 'a2', 'c2'), b: other }, /^ok/],
    [
      'a restore within a reversed log',
      { a: reverse(run(0, 'm1', 'a1', 'c1') + run(500, 'm1', 'a2', 'c2')), b: other },
      /^ok/,
    ],
    ['a restore under a new name', { a: run(0, 'm0', 'a1', 'c1') + run(500, 'm1', 'a2', 'c2'), b: other }, /^ok/],
    ['a restore between two logs', { old: run(0, 'm1', 'a1', 'c1'), a: run(500, 'm1', 'a2', 'c2'), b: other }, /^ok/],
  ])('are compared: %s', async (_, files, expected) => expect(await diagnose(files)).toMatch(expected));
});

describe('the headline', () => {
  const apply = (seconds: number, took: string, size: number) =>
    makeWarning(seconds, 'apply request took too long', {
      took,
      request: 'key:"/a" ',
      response: `range_response_count:1 size:${size}`,
    });
  const k3s = (error: string, fatal: string) =>
    makeJournalLine('k3s', 1, `level=error msg="etcd client: dial tcp ${error}"`) +
    makeJournalLine('k3s', 2, `time="${toLogTime(2)}" level=fatal msg="etcd cluster join failed: ${fatal}"`);
  const vote = (logTerm: number) =>
    makeLogLine(1, `a1 [logterm: ${logTerm}, index: 9] sent MsgVote request to b2 at term 40`);

  test.each([
    [
      'one unreachable peer',
      healthy + makeWarning(9, 'peer became inactive', { 'peer-id': 'b2' }),
      /^warning peer unreachable once$/,
    ],
    ['many terms without an entry', vote(3), /^critical no quorum .*no response from peer b2, and about 37 elections/],
    ['one term without an entry', vote(39), /^ok/],
    ['many terms, and then a leader', vote(3) + makeLogLine(2, 'raft.node: a1 elected leader a1 at term 40'), /^ok/],
    ['one large response among others', apply(1, '3s', 9) + apply(2, '1s', 9) + apply(3, '1s', 2e6), /longest 3 s$/],
    ['large responses during a stall', apply(1, '3s', 2e6) + makeSlowFsyncLine(2), /^warning slow fdatasync/],
    [
      'a join without a local etcd',
      k3s('127.0.0.1:2379: connect: connection refused', 'timeout'),
      /^critical failed to join/,
    ],
    [
      'a rejected join',
      k3s('192.0.2.1:2379: connect: connection refused', 'duplicate node name'),
      /^critical failed to join/,
    ],
    ['a join behind a firewall', k3s('192.0.2.1:2379: i/o timeout', 'timeout'), /^critical etcd unreachable/],
    [
      'a hint after an error',
      makeJournalLine('etcd', 1, 'member 1 has previously registered') +
        makeJournalLine('etcd', 1, 'Please check the given data dir path') +
        makeJournalLine('systemd', 1, 'etcd.service: Main process exited, code=exited, status=1/FAILURE'),
      /last line: member 1 has previously registered/,
    ],
  ])('of %s', async (_, log, expected) => expect(await diagnose(log)).toMatch(expected));

  test('of an early stop comes with advice', async () => {
    expect((await diagnoseLogs(read('sigterm-after-start.log'))).notes[0]).toMatch(/kubelet.*cgroup driver.*probes/);
  });
});

test('an OK says that alarms were not checked, unless their list was saved', async () => {
  const log = read('nospace-3.6-silent.log');
  expect(await diagnoseLogs(log)).toMatchObject({ verdict: 'ok', notes: expect.arrayContaining([alarmsNotChecked]) });
  expect((await diagnoseLogs({ 'etcd.log': log, 'etcd/alarmlist': '' })).notes).not.toContain(alarmsNotChecked);
  expect((await diagnoseLogs(makeSlowFsyncLine(0))).notes).not.toContain(alarmsNotChecked);
});

test.each([
  [20, []],
  [21, ['Restarts are not compared']],
  [200, ['Restarts are not compared']],
  [201, ['Only 200 pods', 'Restarts are not compared']],
])('the log of %i members names the limits that it exceeds', async (length, expected) => {
  const lines = Array.from({ length }, (_, index) =>
    makeLogLine(index, 'starting an etcd server', { name: `m${index}` }),
  );
  const { notes } = await diagnoseLogs(lines.join(''));
  expect(notes.join('\n').match(/^Only 200 pods|^Restarts are not compared/gm) ?? []).toEqual(expected);
});
