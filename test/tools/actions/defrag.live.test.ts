// @module-tag safety

import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { startLoad } from '../../../lab/clients/load.ts';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { waitForLeader } from '../../../lab/cluster/leadership.ts';
import { addLearner, removeMember } from '../../../lab/cluster/membership.ts';
import { startTcpProxy } from '../../../lab/inject/forward.ts';
import { createClusterRunner, leaveUnusedSpace, listDefragmentedMembers } from './cluster-runner.ts';

let cluster: LabCluster;
let program: ReturnType<typeof createClusterRunner>;
beforeAll(async () => {
  cluster = await startCluster({ members: 3, tls: 'mtls' });
  program = createClusterRunner(cluster);
});
afterAll(() => cluster?.stop());

const readDbSizes = async () => [...(await program.readStatuses()).values()].map(({ dbSize }) => dbSize);

test('a dry run shows the plan and changes nothing, not even the raft index', async () => {
  const before = [...(await program.readStatuses()).values()].map(({ raftIndex }) => raftIndex);
  const { code, stdout } = await program.run(['defrag', '--cluster', '--dry-run', '--auto-disalarm']);
  expect(code).toBe(0);
  expect(stdout).toMatch(/^Plan: defragment 3 members.*\n( {2}\d\. .*\n(?: {5}.*\n)*){5}/);
  expect(stdout).toMatch(/Nothing was changed \(--dry-run\)\.\n$/);
  expect([...(await program.readStatuses()).values()].map(({ raftIndex }) => raftIndex)).toEqual(before);
});

test('a slow connection gets the full --dial-timeout', async () => {
  const slow = await startTcpProxy(cluster.endpoints[0] ?? '', 2000);
  onTestFinished(slow.close);
  const flags = ['--endpoints', `https://127.0.0.1:${slow.port}`, '--dial-timeout', '20s', '--max-recv-bytes', '1'];
  const { stdout } = await program.run(['defrag', '--cluster', '--dry-run', ...flags], {
    env: { ETCDCTL_ENDPOINTS: '' },
  });
  expect(stdout).toMatch(/^Plan: defragment 3 members/);
});

test('without a terminal, keeps the history, and says that a compaction would free more', async () => {
  await program.etcdctl('put', 'config', 'precious');
  const revision = [...(await program.readStatuses()).values()].map(({ header }) => header.revision);
  await program.etcdctl('del', 'config');
  const hint = /A compaction would probably free much more: .*--compaction\./s;
  await leaveUnusedSpace(cluster, 6);
  const { code, stdout } = await program.run(['defrag', '--cluster']);
  expect(code, stdout).toBe(0);
  expect(listDefragmentedMembers(stdout)).toHaveLength(3);
  expect(stdout).toMatch(hint);
  expect(await program.etcdctl('get', 'config', `--rev=${Math.max(...revision)}`)).toContain('precious');
});

test('with --compaction, shrinks every database under load, leader last', async () => {
  const before = await readDbSizes();
  const leader = await waitForLeader(cluster);
  const load = startLoad(cluster, { putsPerSecond: 20, seconds: 120 });
  try {
    const { code, stdout, stderr } = await program.run(['defrag', '--cluster', '--compaction', '--move-leader']);
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
    expect(stdout).toMatch(/ done +compacted to revision/);
    expect(listDefragmentedMembers(stdout)).toHaveLength(3);
    const state = `${leader.name} is healthy \\(read in .*\\): id ${leader.id}, leader`;
    expect(stdout).toMatch(
      new RegExp(`Z before +${state} ${leader.name}, revision \\d+, term \\d+, index \\d+, size [\\d.]+M`),
    );
    expect(stdout).toMatch(new RegExp(`Z after +${state} (?!${leader.name})`));
    expect(listDefragmentedMembers(stdout).at(-1)).toBe(leader.name);
    expect(stdout).toMatch(/\nOK defrag: 3 members defragmented in .*: [\d.]+M before, \d+\S* now\n$/);
    for (const [at, size] of (await readDbSizes()).entries()) expect(size).toBeLessThan((before[at] ?? 0) / 4);
    expect(await waitForLeader(cluster)).not.toBe(leader);
  } finally {
    await load.stop();
  }
});

// These invocations are the examples in the etcd-defrag documentation.
test('etcd-defrag invocations work the same: one endpoint, several, all, and by rule', async () => {
  const [first = '', second = '', third = ''] = cluster.members.map(({ name }) => name);
  const [one = '', two = ''] = cluster.endpoints;
  const tls = cluster.tls;
  const files = ['--cacert', tls?.ca ?? '', '--key', tls?.key ?? '', '--cert', tls?.cert ?? ''];
  const runDefrag = async (...flags: string[]) => {
    const { code, stdout } = await program.run(['defrag', ...flags, ...files]);
    expect(code, stdout).toBe(0);
    return listDefragmentedMembers(stdout).sort();
  };
  expect(await runDefrag(`--endpoints=${one}`)).toEqual([first]);
  expect(await runDefrag(`--endpoints=${one},${two}`)).toEqual([first, second]);
  expect(await runDefrag('--endpoints', one, '--cluster')).toEqual([first, second, third]);
  const both = 'dbSize > dbQuota*80/100 || dbSize - dbSizeInUse > 200*1024*1024';
  expect(await runDefrag('--endpoints', one, '--cluster', `--defrag-rule=${both}`)).toEqual([]);
  const short = 'dbQuotaUsage > 0.8 || dbSizeFree > 200*1024*1024';
  expect(await runDefrag('--endpoints', one, '--cluster', `--defrag-rule=${short}`)).toEqual([]);
  // With an explicit, smaller quota, the same rule matches.
  expect(
    await runDefrag('--endpoints', one, '--cluster', `--defrag-rule=${short}`, '--etcd-storage-quota-bytes', '1000'),
  ).toEqual([first, second, third]);
});

test('etcd-defrag variables work too, and the result is available as JSON', async () => {
  const env = { ETCD_DEFRAG_ENDPOINTS: cluster.endpoints[1] ?? '', ETCD_DEFRAG_COMPACTION: 'true' };
  const { code, stdout } = await program.run(['defrag', '-o', 'json'], { env });
  expect(code).toBe(0);
  expect(JSON.parse(stdout)).toMatchObject({
    schema: 'etcdoc.action/v1',
    action: 'defrag',
    result: 'done',
    exitCode: 0,
    steps: [
      { kind: 'compact' },
      { kind: 'defragment', member: cluster.members[1]?.name, result: 'done', bytesAfter: expect.any(Number) },
    ],
    notDone: [],
  });
  const { before, after } = JSON.parse(stdout).members;
  const { id: leader } = await waitForLeader(cluster);
  expect(before).toHaveLength(3);
  const statuses = await program.readStatuses();
  for (const { id, name, clientUrl } of cluster.members) {
    const revision = String(statuses.get(clientUrl)?.header.revision);
    expect(after).toContainEqual(expect.objectContaining({ id, name, health: 'healthy', leader, revision }));
  }
});

test('the plan suggests no compaction for a database of current keys', async () => {
  for (let index = 0; index < 32; index += 1)
    await cluster.members[0]?.api.put(`kept/${index}`, new Uint8Array(65_536));
  await program.run(['defrag', '--cluster']);
  const { stdout } = await program.run(['defrag', '--cluster', '--dry-run']);
  expect(stdout).toMatch(/^Plan: .* [\d.]+M in use/s);
  expect(stdout).not.toContain('compaction');
});

test('a learner is skipped, or rejected if it is the only target', async () => {
  const learner = await addLearner(cluster, 'late');
  try {
    const all = await program.run(['defrag', '--cluster']);
    expect(all.code, all.stdout).toBe(0);
    expect(listDefragmentedMembers(all.stdout)).toHaveLength(3);
    expect(all.stdout).toContain('- late is skipped: learners reject defragmentation');
    const endpoints = [...cluster.endpoints, learner.clientUrl].join();
    const alone = await program.run(['defrag', '--endpoints', learner.clientUrl], {});
    expect(alone.stdout).toMatch(/^(REFUSED|UNKNOWN) defrag: nothing was changed: /);
    expect(alone.code).not.toBe(0);
    expect((await program.run(['move-leader', 'late', '--yes', '--endpoints', endpoints])).stdout).toMatch(
      /^REFUSED move-leader: nothing was changed: late is a learner/,
    );
  } finally {
    await removeMember(cluster, learner);
  }
});
