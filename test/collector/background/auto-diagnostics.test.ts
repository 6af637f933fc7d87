import { appendFileSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { makeMember } from '../../../lab/samples/samples.ts';
import { createAutoDiagnostics } from '../../../src/collector/background/auto-diagnostics.ts';
import { trackLocalEtcd } from '../../../src/etcd/host/local-runs.ts';
import type { FetchKeys } from '../../../src/etcd/keyspace/find-groups.ts';
import { sampleKeyspace } from '../../../src/etcd/keyspace/sample-keyspace.ts';
import type { LocalConnection } from '../../../src/etcd/wal/local-connection.ts';
import type { ClusterSample, MemberSample } from '../../../src/model/sample/sample.ts';
import { makeView } from '../../model/causes/views.ts';
import { toStepTexts } from '../../model/steps.ts';
import { makeTempDirectory } from '../../tools/diagnostics/log-files.ts';
import { makeDataDirectory } from '../../tools/inspect/data-directory.ts';

const makeLine = (secondsAgo: number, level: string, msg: string, fields = {}) =>
  `${JSON.stringify({ level, ts: new Date(Date.now() - secondsAgo * 1000), caller: 'etcdmain/etcd.go:1', msg, ...fields })}\n`;
const makeFatalLine = (error: string, secondsAgo = 60) => makeLine(secondsAgo, 'fatal', 'discovery failed', { error });

const error = { kind: 'refused', code: 'port-closed', text: 'connection refused' } as const;
const unreachable = { members: [], endpoints: [{ endpoint: 'http://127.0.0.1:1', error }] };
const local = { ...makeMember('c', {}, 0), id: 'abc' };
const markUnreachable = (member: MemberSample) => ({
  ...member,
  status: undefined,
  metrics: undefined,
  statusError: error,
});
const makeCluster = (...members: MemberSample[]) => ({ clusterId: '7', members, endpoints: [] });
const [a, b] = [makeMember('a', {}, 0), makeMember('b', {}, 0)];

/** Creates a host with the server log and the data directory of member abc. */
function createHost(log: string, walSecondsAgo = 600) {
  const root = makeTempDirectory({ 'etcd.log': log });
  const dataDir = makeDataDirectory(join(root, 'data'));
  const written = Date.now() / 1000 - walSecondsAgo;
  utimesSync(join(dataDir, 'member/wal/0000000000000001-000000000000000b.wal'), written, written);
  let searches = 0;
  const searchLocal = async () => {
    searches += 1;
    return { found: [{ dataDir, logs: [{ files: '/etcd.log' }] }] };
  };
  const auto = createAutoDiagnostics({ hostRoot: root, searchLocal } as unknown as LocalConnection, 60_000);
  onTestFinished(auto.close);
  const addLocalEtcd = trackLocalEtcd({});
  const samples: ClusterSample[] = [];
  const poll = async (parts: Pick<ClusterSample, 'members' | 'endpoints'>) => {
    for (let count = 0; count < 3; count++) {
      const mono = performance.now() + samples.length * 10_000;
      samples.push(await auto.add(addLocalEtcd({ at: Date.now(), mono, intervalSeconds: 10, ...parts })));
    }
    const [cause] = makeView(samples).causes;
    return { headline: cause?.headline, steps: toStepTexts(cause?.do), ...samples.at(-1)?.diagnostics };
  };
  return { poll, root, samples, countSearches: () => searches };
}

describe('the exit reason', () => {
  test.each([
    ['flag provided but not defined: -enable-v2', 'unknown flag --enable-v2', /^Remove --enable-v2/],
    ['listen tcp 10.0.0.1:2380: bind: address already in use', '10.0.0.1:2380 is already in use', /^Stop the process/],
    ['open /pki/a.crt: no such file or directory', '/pki/a.crt does not exist', /^Restore that file/],
    ['failed to find database snapshot file', 'its database is older than its raft snapshot', /etcdoc inspect \//],
    ['something new at https://me:secret@h', 'something new at https://h', /^Fix this error/],
    ['cannot apply key:"a" value:"secret"', 'cannot apply key:"a" value:...', /^Fix this error/],
  ])('is the headline: %s', async (text, reason, step) => {
    const { headline, steps } = await createHost(makeFatalLine(text, 90) + makeFatalLine(text)).poll(unreachable);
    expect(headline).toMatch(`The local etcd keeps exiting: ${reason}`);
    expect(steps[0]).toMatch(step);
    expect(steps.join()).not.toContain('Start etcd');
  });

  test.each([
    [
      'etcd has started since',
      () => createHost(makeFatalLine('boom') + makeLine(50, 'info', 'starting an etcd server')),
    ],
    ['the WAL is newer', () => createHost(makeFatalLine('boom'), 10)],
    ['the log is of another member', () => createHost(makeLine(60, 'fatal', 'boom', { 'local-member-id': 'def' }))],
    [
      'etcd was stopped',
      () => createHost(makeFatalLine('boom') + makeLine(10, 'info', 'received signal; shutting down')),
    ],
  ])('is not the headline if %s', async (_, create) => {
    expect((await create().poll(unreachable)).headline).toMatch(/^The endpoint is unreachable/);
  });

  test('is ignored if the member has responded since', async () => {
    const host = createHost(makeFatalLine('boom'));
    await host.poll(makeCluster(a, b, local));
    expect((await host.poll(makeCluster(a, b, markUnreachable(local)))).headline).toMatch(/^c is (down|unreachable)/);
  });

  test('is dated by its file if the line has no time', async () => {
    const host = createHost(`${makeLine(300, 'info', 'starting an etcd server')}panic: boom\n`, 10);
    expect((await host.poll(unreachable)).headline).toBe('The local etcd exited: panic: boom.');
  });

  test('is found after a restore has changed the member ID', async () => {
    const host = createHost(
      makeLine(900, 'info', 'starting an etcd server', { 'local-member-id': 'def' }) + makeFatalLine('boom'),
    );
    expect((await host.poll(unreachable)).headline).toBe('The local etcd exited: boom.');
  });

  test('explains an endpoint whose member was removed', async () => {
    const host = createHost(makeFatalLine('the member has been permanently removed from the cluster'));
    const parts = { ...makeCluster(a, b), endpoints: unreachable.endpoints, given: [a.endpoint, 'http://127.0.0.1:1'] };
    expect((await host.poll(parts)).headline).toBe('The local etcd exited: it was removed from the cluster.');
  });

  test('belongs to the local member only', async () => {
    expect((await createHost(makeFatalLine('boom')).poll(makeCluster(a, b, markUnreachable(local)))).headline).toBe(
      'c exited: boom.',
    );
    expect(
      (await createHost(makeFatalLine('boom')).poll(makeCluster(a, markUnreachable(b), local))).exits,
    ).toBeUndefined();
  });

  test('follows the log, without another search', async () => {
    const host = createHost(makeFatalLine('first'));
    await host.poll(unreachable);
    appendFileSync(join(host.root, 'etcd.log'), makeFatalLine('second', 1));
    expect((await host.poll(unreachable)).headline).toBe('The local etcd exited: second.');
    expect(host.countSearches()).toBe(1);
  });
});

test('one sample has the past, with the reason why the WAL is not part of it', async () => {
  const host = createHost(makeLine(300, 'warn', 'slow fdatasync', { took: '8s' }));
  await host.poll(makeCluster(local));
  expect(host.samples.flatMap(({ diagnostics }) => diagnostics?.past ?? [])).toMatchObject([
    { memberId: 'abc', log: { events: [{ kind: 'slow-fsync', seconds: 8 }] }, walProblem: 'it was not opened' },
  ]);
});

test('the keyspace sample finds the largest resource by bytes, and reads no Secret', async () => {
  const create = (resource: string, length: number, valueBytes: number) =>
    Array.from({ length }, (_, at) => ({ key: Buffer.from(`/registry/${resource}/ns/${100 + at}`), valueBytes }));
  const all = [...create('configmaps', 20, 50_000), ...create('pods', 200, 100), ...create('secrets', 5, 10)];
  const ask: FetchKeys = async ({ key, end, limit, want }) => {
    const found = all.filter((one) => one.key.compare(key) >= 0 && (end[0] === 0 || one.key.compare(end) < 0));
    const keys = found.slice(0, limit);
    if (want === 'values') expect(keys.map((one) => one.key).join()).not.toContain('secrets');
    return { count: found.length, keys };
  };
  expect(await sampleKeyspace(ask, 2 ** 21)).toMatchObject({ resource: 'configmaps', keys: 20, secrets: 5 });
});

test.each([
  [
    5,
    'tls: first record does not look like a TLS handshake',
    'c cannot connect to its peers: peers mix http and https.',
  ],
  [5, 'client certificate authentication failed', 'c cannot connect to its peers: peer certificate rejected.'],
  [300, 'client certificate authentication failed', 'c is not responding, although its host is up.'],
])('a warning that a waiting member repeated %d s ago: %s', async (secondsAgo, error, headline) => {
  const warning = (at: number) => makeLine(secondsAgo - at, 'warn', 'rejected connection on peer endpoint', { error });
  const waiting: MemberSample = {
    ...markUnreachable(local),
    statusError: { kind: 'timeout', text: 'timeout' },
    peerPort: { at: 0, url: 'http://c:2380', state: 'answers', clientState: 'silent' },
  };
  expect(
    (
      await createHost(Array.from({ length: 30 }, (_, at) => warning(at / 10)).join('')).poll(
        makeCluster(a, b, waiting),
      )
    ).headline,
  ).toBe(headline);
});

describe('a start that has not finished', () => {
  const timeout = { kind: 'timeout', text: 'timeout' } as const;
  const silentMember = makeCluster(a, b, { ...markUnreachable(local), statusError: timeout });
  const silentEndpoint = { members: [], endpoints: [{ endpoint: 'http://127.0.0.1:1', error: timeout }] };
  const start = (secondsAgo: number) => makeLine(secondsAgo, 'info', 'starting an etcd server');
  const locked = start(60) + makeLine(50, 'info', 'db file is flocked by another process, or taking too long');

  test.each([
    ['c', silentMember],
    ['The local etcd', silentEndpoint],
  ])('is the headline, with the last log line of %s', async (name, sample) => {
    const { headline, steps } = await createHost(locked).poll(sample);
    expect(headline).toBe(`${name} has not finished starting: database locked or slow to open.`);
    expect(steps[0]).toMatch(/^Stop any other process/);
  });

  test('quotes a line that has no pattern', async () => {
    const { headline } = await createHost(start(60) + makeLine(59, 'info', 'something new')).poll(silentMember);
    expect(headline).toBe('c has not finished starting: something new.');
  });

  test.each([
    ['it has just begun', () => createHost(start(0)), silentMember],
    ['raft runs', () => createHost(locked + makeLine(40, 'info', 'abc became follower at term 2')), silentMember],
    ['a later run has written the WAL', () => createHost(locked, 10), silentMember],
    ['the process is gone', () => createHost(locked), makeCluster(a, b, markUnreachable(local))],
  ])('is not reported if %s', async (_, create, sample) => {
    expect((await create().poll(sample)).headline).toMatch(/^c is (not responding|down)/);
  });

  test('is not reported if the member has responded since', async () => {
    const host = createHost(locked);
    await host.poll(makeCluster(a, b, local));
    expect((await host.poll(silentMember)).headline).toMatch(/^c is not responding/);
  });
});
