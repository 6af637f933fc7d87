import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { enableAuth } from '../../../lab/cluster/auth.ts';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import { toLabConnection } from '../../../lab/cluster/connection.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import type { LabMember } from '../../../lab/cluster/member.ts';
import { runProgram } from '../../../lab/program/program.ts';
import { resolveEtcdBinary } from '../../../lab/servers/binaries.ts';
import { createMemberClients } from '../../../src/etcd/transport/member-clients.ts';
import { createStatusFeed } from '../../../src/loop/feed.ts';
import { sampleFeed } from '../../../src/loop/measure.ts';
import { toDisposable } from '../../../src/system/disposable.ts';
import { listClusterKeys } from '../../../src/tools/diagnostics/key-list/list-keys.ts';
import type { KeyList } from '../../../src/tools/inspect/model/key-list.ts';

const directory = mkdtempSync(join(tmpdir(), 'etcdoc-keys-'));
const snapshot = join(directory, 'snapshot.db');
let cluster: LabCluster;
let member: LabMember;

const pods = Array.from({ length: 6000 }, (_, at) => `/registry/pods/team-${at % 7}/web-${at}`).toSorted();
const splitLines = (text: string) => text.split('\n').slice(0, -1);
const runOnCluster = (...args: string[]) => runProgram(['keys', '--endpoints', member.clientUrl, ...args]);
const runOnSnapshot = (...args: string[]) => runProgram(['keys', '--file', snapshot, ...args]);
const sources = [
  ['the cluster', runOnCluster],
  ['a snapshot', runOnSnapshot],
] as const;

async function collectKeyNames({ pages }: KeyList): Promise<string[]> {
  const names: string[] = [];
  for await (const page of pages) names.push(...page.map(({ key }) => key));
  return names;
}

beforeAll(async () => {
  cluster = await startCluster();
  member = cluster.members[0] as LabMember;
  const { api } = member;
  for (let at = 0; at < pods.length; at += 125) await api.putAll(pods.slice(at, at + 125).map((key) => [key, 'pod']));
  // These values are too large for a single response.
  for (let at = 0; at < 5; at += 1) await api.put(`/registry/secrets/shop/large-${at}`, 'hidden'.repeat(200_000 + at));
  for (const value of ['1', '22', '333']) await api.put('/registry/deployments/shop/web', value);
  await api.putAll([
    ['/registry/namespaces/shop', ''],
    ['/registry/deployments/shop/gone', 'four'],
    [Uint8Array.of(0xff, 0x1b), 'a'],
    [Uint8Array.of(0xff, 0xff), 'b'],
  ]);
  await api.delete('/registry/deployments/shop/gone');
  await api.userAdd('reader', 'reader-password');
  const { etcdctl } = await resolveEtcdBinary('3.4');
  await promisify(execFile)(etcdctl, ['--endpoints', member.clientUrl, 'snapshot', 'save', snapshot]);
});
afterAll(async () => {
  await cluster?.stop();
  rmSync(directory, { recursive: true, force: true });
});

test.each(sources)('lists all keys of %s, and a bare word selects a resource', async (_, keys) => {
  const all = await keys();
  expect([all.code, all.stderr]).toEqual([0, '']);
  expect(splitLines(all.stdout)).toEqual([
    '/registry/deployments/shop/web',
    '/registry/namespaces/shop',
    ...pods,
    ...[0, 1, 2, 3, 4].map((at) => `/registry/secrets/shop/large-${at}`),
    '\\xff\\x1b',
    '\\xff\\xff',
  ]);
  expect((await keys('namespaces')).stdout).toBe('/registry/namespaces/shop\n');
  expect(await keys('/none')).toEqual({ code: 0, stdout: '', stderr: 'No keys found with the prefix /none.\n' });
});

test.each(sources)('pagination of %s resumes after a key, in any sort order', async (_, keys) => {
  const page = await keys('pods', '--limit', '2', '--after', pods[9] ?? '');
  expect(splitLines(page.stdout)).toEqual(pods.slice(10, 12));
  expect(page.stderr).toBe(`To continue: --after ${pods[11]}\n`);
  expect(await keys('--after', '\\xff\\x1b', '--limit', '1')).toEqual({ code: 0, stdout: '\\xff\\xff\n', stderr: '' });
  const large = (at: number) => ({ key: `/registry/secrets/shop/large-${at}`, size: 1_200_000 + 6 * at });
  const { stdout } = await keys('--sort', 'size', '--after', large(4).key, '--limit', '2', '-o', 'json');
  expect(JSON.parse(stdout)).toMatchObject({
    keys: [large(3), large(2)],
    count: 2,
    after: large(2).key,
    problem: null,
  });
  expect(stdout).not.toContain('hidden');
});

test('reports versions for a file and does not guess them for a cluster', async () => {
  const [running, stored] = [
    await runOnCluster('deployments', '-l'),
    await runOnSnapshot('deployments', '-l', '--deleted'),
  ];
  expect(splitLines(running.stdout)).toEqual([
    ' SIZE    WRITES    REVISION  KEY',
    '   3B         3          57  /registry/deployments/shop/web',
  ]);
  expect(running.stderr).toContain("A running etcd does not report the number or size of a key's versions");
  expect(splitLines(stored.stdout)).toEqual([
    ' SIZE    WRITES    REVISION  VERSIONS  TOTAL  KEY',
    '    -         -          59         1     4B  /registry/deployments/shop/gone (deleted)',
    '   3B         3          57         3     6B  /registry/deployments/shop/web',
  ]);
});

test('lists buckets, and shows only names for users', async () => {
  expect((await runOnSnapshot('--buckets')).stdout).toMatch(/^ +1 +\d+B {2}authUsers$/m);
  expect((await runOnSnapshot('--bucket', 'authUsers')).stdout).toMatch(/^ SIZE {2}NAME\n +\d+B {2}reader\n$/);
  const { entries } = JSON.parse((await runOnSnapshot('--bucket', 'key', '--after', '58_3', '-o', 'json')).stdout);
  expect(entries).toEqual([{ name: '59_0t', size: 33, key: '/registry/deployments/shop/gone' }]);
});

test.each(sources)('listing %s exits silently when the reader closes', async (name) => {
  const source = name === 'a snapshot' ? ['--file', snapshot] : ['--endpoints', member.clientUrl];
  const { code, stderr } = await runProgram(['keys', 'pods', '-o', 'json', ...source], { closeAfter: 1 });
  expect([code, stderr]).toEqual([0, '']);
});

test('a listing uses a single revision, and fails if it is compacted', async () => {
  const connection = toLabConnection(cluster);
  const once = { windowSeconds: 0, samples: 1, timeoutMs: 20_000 };
  const view =
    (await sampleFeed(
      createStatusFeed(async () => connection),
      once,
    )) ?? expect.fail('no view');
  using clients = toDisposable(createMemberClients(view, connection));
  const wanted = { prefixes: [Buffer.from('/registry/namespaces/')], order: 'key', withSizes: false } as const;
  const begin = () => listClusterKeys({ view, client: clients.client, deadlineMs: 20_000 }, wanted, () => {});
  const [one, other] = [await begin(), await begin()];
  await member.api.put('/registry/namespaces/later', '');
  expect(await collectKeyNames(one)).toEqual(['/registry/namespaces/shop']);
  await member.api.compact((await member.api.status()).revision);
  await expect(collectKeyNames(other)).rejects.toThrow('revision 59 was compacted meanwhile');
});

test("lists the keys that the user's role allows, and exits with 3 if others are hidden", async () => {
  await member.api.roleAdd('deployments');
  await member.api.grantKeys('deployments', '/registry/deployments/');
  await member.api.grantRole('reader', 'deployments');
  await enableAuth(cluster, 'root-password');
  const user = ['--user', 'reader:reader-password'];
  const allowed = await runOnCluster('deployments', ...user);
  expect([allowed.code, allowed.stdout]).toEqual([3, '/registry/deployments/shop/web\n']);
  expect((await runOnCluster('/registry/deployments/', ...user)).code).toBe(0);
  expect(allowed.stderr).toContain('this user is not allowed to read /kubernetes.io/deployments/');
  const refused = await runOnCluster('/registry/', ...user);
  expect([refused.code, refused.stdout]).toEqual([3, '']);
  expect(refused.stderr).toMatch(/^etcdoc: .*permission denied.*\n$/);
});
