import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import type { LabMember } from '../../../lab/cluster/member.ts';
import { pause, resume } from '../../../lab/inject/signals.ts';
import { runProgram } from '../../../lab/program/program.ts';
import { resolveEtcdBinary } from '../../../lab/servers/binaries.ts';

const directory = mkdtempSync(join(tmpdir(), 'etcdoc-inspect-'));
const snapshot = join(directory, 'snapshot.db');
let cluster: LabCluster;
let member: LabMember;
let etcdctl: (...args: string[]) => Promise<string>;

beforeAll(async () => {
  cluster = await startCluster();
  const [first] = cluster.members;
  if (first === undefined) throw new Error('the cluster has a member');
  member = first;
  const { etcdctl: program } = await resolveEtcdBinary('3.4');
  etcdctl = async (...args) => {
    const env = { ...process.env, ETCDCTL_API: '3', ETCDCTL_ENDPOINTS: member.clientUrl };
    return (await promisify(execFile)(program, args, { env })).stdout;
  };
  // One object spans several pages, and the many small ones need a branch page.
  await member.api.put('/registry/configmaps/shop/large', 'x'.repeat(500_000));
  for (let at = 0; at < 400; at += 1) await member.api.put(`/registry/pods/shop/web-${at % 150}`, `${at}`.padEnd(300));
  await member.api.deleteRange('/registry/pods/shop/web-1');
  await member.api.compact(200n);
  await etcdctl('snapshot', 'save', snapshot);
});
afterAll(async () => {
  await cluster?.stop();
  rmSync(directory, { recursive: true, force: true });
});

const runInspect = async (path: string) => {
  const { code, stdout, stderr } = await runProgram(['inspect', '-o', 'json', path]);
  expect(stderr).toBe('');
  return { code, ...JSON.parse(stdout).files[0] };
};

/** etcd commits to its database after it has responded, and a database that changes during a read gets no verdict. */
function freezeFiles(): void {
  pause(member);
  onTestFinished(() => resume(member));
}

test('snapshot details match etcdctl and etcd', async () => {
  const { code, database, judgement } = await runInspect(snapshot);
  const status = JSON.parse(await etcdctl('snapshot', 'status', snapshot, '-w', 'json'));
  const keys = (await etcdctl('get', '--prefix', '', '--keys-only')).split('\n').filter(Boolean);
  expect({ code, level: judgement.level, checksum: database.checksum }).toEqual({
    code: 0,
    level: 'ok',
    checksum: 'right',
  });
  expect({
    hash: database.hash,
    revision: database.revision,
    totalKey: database.entries,
    totalSize: database.neededBytes,
  }).toEqual(status);
  expect(database).toMatchObject({ keys: keys.length, compacted: 200, faults: { count: 0 } });
  // The deleted keys are web-1, web-10 to web-19, and web-100 to web-149.
  expect(database.places.map(({ resource, keys }: { resource: string; keys: number }) => [resource, keys])).toEqual([
    ['configmaps', 1],
    ['pods', 150 - 61],
  ]);
});

test('reports a database that etcd has open as in use', async () => {
  freezeFiles();
  const { judgement } = await runInspect(join(member.dataDir, 'member/snap/db'));
  expect(judgement.notes[0].text).toContain(`Process ${member.pid} has it open`);
});

test('the WAL has every counted write', async () => {
  const { log } = await runInspect(join(member.dataDir, 'member/wal'));
  const { raftIndex, term, clusterId } = await member.api.status();
  expect(log).toMatchObject({
    clusterId,
    memberId: member.id,
    first: 1,
    last: Number(raftIndex),
    term: Number(term),
    gaps: [],
    broken: { count: 0 },
  });
  const countEntries = (kind: string) => log.kinds.find((one: { kind: string }) => one.kind === kind)?.entries;
  expect([countEntries('put'), countEntries('delete'), countEntries('compaction')]).toEqual([401, 1, 1]);
});

test('--follow prints writes as they arrive, without values', async () => {
  const stop = new AbortController();
  const followed = runProgram(['entries', '--follow', member.dataDir], { signal: stop.signal, closeAfter: 150 });
  // `--follow` shows only entries written after it starts and does not signal that, so keep writing.
  const writing = setInterval(() => void member.api.put('/registry/secrets/shop/token', 'hidden'), 100);
  const { stdout } = await followed.finally(() => clearInterval(writing));
  stop.abort();
  expect(stdout.split('\n')[1]).toMatch(/ put +\d+B - +\/registry\/secrets\/shop\/token\b/);
  expect(stdout).not.toContain('hidden');
});

test('reports a member that kept running as newer than its snapshot', async () => {
  // The commit index of a write reaches the WAL only with the next write.
  for (const value of ['1', '2']) await member.api.put('/registry/pods/shop/late', value);
  freezeFiles();
  const { stdout, code } = await runProgram(['inspect', snapshot, member.dataDir]);
  expect(code).toBe(0);
  expect(stdout.replace(/\s+/g, ' ')).toContain(`${member.dataDir} has the newest data`);
});
