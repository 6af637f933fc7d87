import { existsSync, statSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { startLoad } from '../../lab/clients/load.ts';
import { fillQuota, recoverQuota } from '../../lab/clients/quota.ts';
import { startCluster } from '../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../lab/cluster/lab-cluster.ts';
import { moveLeader, pickFollower, waitForLeader } from '../../lab/cluster/leadership.ts';
import { isRunning, waitUntilReady } from '../../lab/cluster/member.ts';
import { addLearner, addMember, promote, removeMember } from '../../lab/cluster/membership.ts';
import { fetchMemberPage, findSeriesValue, scrape } from '../../lab/cluster/scrape.ts';
import { kill9, pause, restart, resume } from '../../lab/inject/signals.ts';
import { slowDownDisk } from '../../lab/inject/slow-disk.ts';
import { eventually } from '../../lab/wait.ts';

const MiB = 1 << 20;

describe.each(['3.4', '3.5'] as const)('a cluster of three with mutual TLS, etcd %s', (version) => {
  let cluster: LabCluster;

  beforeAll(async () => {
    cluster = await startCluster({
      members: 3,
      version,
      tls: 'mtls',
      proxyPeers: true,
      metricsUrls: true,
      quotaBytes: 4 * MiB,
    });
  });
  afterAll(async () => {
    const pids = cluster.members.map((member) => member.pid);
    await cluster.stop();
    expect(existsSync(cluster.directory)).toBe(false);
    for (const pid of pids) expect(existsSync(`/proc/${pid}`)).toBe(false);
  });

  test('runs the requested version, and all members agree on the leader', async () => {
    const statuses = await Promise.all(cluster.members.map((member) => member.api.status()));
    for (const status of statuses) expect(status.version).toMatch(new RegExp(`^${version.replace('.', '\\.')}\\.`));
    const leader = await waitForLeader(cluster);
    expect(statuses.map((status) => status.leader)).toEqual([leader.id, leader.id, leader.id]);
    expect(new Set(cluster.endpoints).size).toBe(3);
    expect(statSync(cluster.tls?.key ?? '').mode & 0o777).toBe(0o600);
  });

  test('advertises the proxies as peer URLs and serves plain /metrics', async () => {
    const [first] = cluster.members;
    if (first === undefined) throw new Error('no member');
    const listed = await first.api.memberList();
    expect(listed.flatMap((row) => row.peerUrls).sort()).toEqual(
      cluster.members.map((member) => member.peerUrl).sort(),
    );
    expect(first.metricsUrl).toMatch(/^http:/);
    expect(findSeriesValue(await scrape(cluster, first), 'etcd_server_has_leader')).toBe(1);
  });

  test('survives a killed follower, which comes back', async () => {
    const follower = await pickFollower(cluster);
    const { pid } = follower;
    await kill9(follower);
    expect(isRunning(follower)).toBe(false);
    await expect(follower.api.status(1_000)).rejects.toThrow();
    await (await waitForLeader(cluster)).api.put('after-kill', 'x');
    await restart(cluster, follower);
    expect(follower.pid).not.toBe(pid);
    expect((await follower.api.status()).leader).toBe((await waitForLeader(cluster)).id);
  });

  test('a frozen member accepts connections but does not respond until resumed', async () => {
    const follower = await pickFollower(cluster);
    pause(follower);
    await expect(follower.api.status(500)).rejects.toThrow(/within|timed out|deadline/i);
    resume(follower);
    await waitUntilReady([follower]);
  });

  test('a slow disk shifts the fsync histogram until it is healed', async () => {
    const follower = await pickFollower(cluster);
    const slow = async () => {
      const page = await scrape(cluster, follower);
      const count = findSeriesValue(page, 'etcd_disk_wal_fsync_duration_seconds_count') ?? 0;
      return count - (findSeriesValue(page, 'etcd_disk_wal_fsync_duration_seconds_bucket{le="0.064"}') ?? 0);
    };
    const before = await slow();
    const heal = await slowDownDisk(follower, 80);
    const load = startLoad(cluster, { putsPerSecond: 20, seconds: 20 });
    await eventually(async () => (await slow()) >= before + 5, { label: 'five slow fsyncs' });
    await heal();
    await load.stop();
    expect(load.counts.puts).toBeGreaterThan(0);
    expect(isRunning(follower)).toBe(true);
    await follower.api.put('after-slow', 'x');
  });

  test('a partition isolates the leader, the others elect another, and healing joins them', async () => {
    const old = await waitForLeader(cluster);
    const rest = cluster.members.filter((member) => member !== old);
    cluster.links?.partition([old], rest);
    const elected = await eventually(
      async () => {
        const status = await rest[0]?.api.status(1_000);
        return status?.leader !== undefined && status.leader !== old.id ? status : undefined;
      },
      { label: 'could start an election' },
    );
    await eventually(async () => (await old.api.status(1_000)).leader === undefined, {
      label: 'the old leader without a leader',
    });
    await expect(old.api.put('lost', 'x', 1_000)).rejects.toThrow();
    cluster.links?.healAll();
    await eventually(async () => (await old.api.status(1_000)).leader !== undefined, {
      label: 'one cluster again',
    });
    await eventually(async () => (await old.api.status(1_000)).term >= elected.term, { label: 'the new term' });
  });

  test('a delay between two peers increases write latency', async () => {
    const leader = await waitForLeader(cluster);
    for (const member of cluster.members) if (member !== leader) cluster.links?.link(leader, member).delay(150);
    const start = performance.now();
    await leader.api.put('delayed', 'x');
    expect(performance.now() - start).toBeGreaterThanOrEqual(140);
    cluster.links?.healAll();
  });

  test('transfers leadership to the requested member', async () => {
    const follower = await pickFollower(cluster);
    await moveLeader(cluster, follower);
    expect(await waitForLeader(cluster)).toBe(follower);
  });

  test('a tiny quota raises NOSPACE, and compaction, defragmentation and disarming end it', async () => {
    expect(await fillQuota(cluster)).toBeGreaterThan(10);
    const leader = await waitForLeader(cluster);
    await eventually(async () => (await leader.api.status()).errors.some((error) => error.includes('NOSPACE')), {
      label: 'the alarm',
    });
    expect((await fetchMemberPage(cluster, leader, '/health')).status).toBe(503);
    await recoverQuota(cluster);
    expect((await leader.api.status()).errors).toEqual([]);
    await leader.api.put('after-nospace', 'x');
  });

  test('a learner is added, promoted and removed; another is listed without having started', async () => {
    const learner = await addLearner(cluster, 'late');
    expect((await learner.api.status()).isLearner).toBe(true);
    await promote(cluster, learner);
    await eventually(async () => !(await learner.api.status()).isLearner, { label: 'a voter' });
    await removeMember(cluster, learner);
    expect(cluster.members).toHaveLength(3);
    const unstarted = await addMember(cluster, 'never', { start: false });
    const listed = await (await waitForLeader(cluster)).api.memberList();
    expect(listed.find((row) => row.id === unstarted.id)).toMatchObject({ name: '', clientUrls: [] });
    await removeMember(cluster, unstarted);
    expect(await (await waitForLeader(cluster)).api.memberList()).toHaveLength(3);
  });
});
