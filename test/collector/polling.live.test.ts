import { rmSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { killChild } from '../../lab/children.ts';
import { toLabConnection } from '../../lab/cluster/connection.ts';
import { pickFollower, waitForLeader } from '../../lab/cluster/leadership.ts';
import { joinCluster, launchMember } from '../../lab/cluster/member.ts';
import { addLearner, addMember, promote, removeMember } from '../../lab/cluster/membership.ts';
import { kill9, pause, restart, resume } from '../../lab/inject/signals.ts';
import { eventually } from '../../lab/wait.ts';
import type { ClusterSample } from '../../src/model/sample/sample.ts';
import { findMemberSample, hasFullMembers, sampleDeadlineMs, setUpPolling } from './polling.ts';

const { startTestCluster, startTestPolling, open } = setUpPolling();

describe('a healthy cluster', () => {
  test.each([
    ['3.4', 'mtls'],
    ['3.5', 'none'],
  ] as const)('of %s (%s) is monitored from one endpoint', async (version, tls) => {
    const cluster = await startTestCluster({ members: 3, version, tls });
    const one = startTestPolling(toLabConnection(cluster, { endpoints: cluster.endpoints.slice(1, 2) }));
    const sample = await one.until(
      'all members with one leader',
      (next) => hasFullMembers(3)(next) && new Set(next.members.map(({ status }) => status?.leaderId)).size === 1,
    );
    expect(new Set(sample.members.map(({ id }) => id))).toEqual(new Set(cluster.members.map(({ id }) => id)));
    expect(sample.endpoints).toEqual([]);
    for (const { status, metrics, servingCertNotAfter } of sample.members) {
      expect(status?.version).toMatch(new RegExp(`^${version}`));
      expect(metrics?.set.shape.families.has('etcd_disk_wal_fsync_duration_seconds_bucket')).toBe(true);
      expect(servingCertNotAfter === undefined).toBe(tls === 'none');
    }
    await one.until('a linearizable read', ({ members }) => members.some(({ linearizable }) => linearizable?.seconds));
  });

  test("merges two endpoints of one member, and rejects another cluster's endpoint with a message", async () => {
    const [cluster, other] = [await startTestCluster({ members: 1 }), await startTestCluster({ members: 1 })];
    const [url = '', foreign = ''] = [cluster.endpoints[0], other.endpoints[0]];
    const again = url.replace('127.0.0.1', 'localhost');
    const one = startTestPolling(toLabConnection(cluster, { endpoints: [url, again, foreign, 'http://127.0.0.1:9'] }));
    const sample = await one.until('the member', hasFullMembers(1));
    expect(sample.members[0]?.id).toBe(cluster.members[0]?.id);
    expect(sample.endpoints).toMatchObject([
      {
        endpoint: foreign,
        error: { kind: 'cluster-mismatch', text: expect.stringContaining('belongs to another cluster') },
      },
      {
        endpoint: 'http://127.0.0.1:9',
        error: { kind: 'refused', text: expect.stringContaining('nothing is listening') },
      },
    ]);
  });

  test('without expansion only the given endpoints count', async () => {
    const cluster = await startTestCluster({ members: 3 });
    const one = startTestPolling(toLabConnection(cluster, { endpoints: cluster.endpoints.slice(0, 2), expand: false }));
    const sample = await one.until('two members', hasFullMembers(2));
    expect(sample.members.map(({ name }) => name).sort()).toEqual(['m1', 'm2']);
  });

  test('whose members advertise loopback is found by the hosts of their peer URLs', async () => {
    const cluster = await startTestCluster({ members: 3, advertise: 'loopback' });
    const one = startTestPolling(toLabConnection(cluster, { endpoints: cluster.endpoints.slice(1, 2) }));
    const sample = await one.until('all members', hasFullMembers(3));
    for (const member of cluster.members) expect(findMemberSample(sample, member.name)?.id).toBe(member.id);
  });

  test('costs one Status, scrape and read per member per tick, and no raft entries', async () => {
    const cluster = await startTestCluster({ members: 3, version: '3.7' });
    const one = startTestPolling(toLabConnection(cluster), { intervalSeconds: 0.5 });
    // The nodes are read once, after the first scrape.
    await one.until('the first reads', ({ members }) => members.every(({ linearizable }) => linearizable?.seconds));
    const first = await one.until('all members', hasFullMembers(3));
    const started = one.samples.indexOf(first);
    await one.until('ten more ticks', () => one.samples.length >= started + 12);
    const last = one.samples[started + 10];
    const calls = (sample: typeof first | undefined, method: string) =>
      (sample?.members ?? []).map(({ metrics }) => {
        if (metrics === undefined) return 0;
        const keys = metrics.set.shape.keys;
        return keys.reduce((sum, key, at) => {
          const counts = key.startsWith('grpc_server_handled_total') && key.includes(`grpc_method="${method}"`);
          return counts ? sum + (metrics.set.values[at] ?? 0) : sum;
        }, 0);
      });
    const increase = (method: string) => calls(last, method).map((now, at) => now - (calls(first, method)[at] ?? 0));
    // The scrape and the RPCs of a tick run concurrently, so a call can be counted in this scrape or the next.
    for (const per of increase('Status')) expect(Math.abs(per - 10)).toBeLessThanOrEqual(1);
    // An idle cluster's list cannot change. The first polls request it, and a late Status on a busy machine does too.
    expect(increase('MemberList').reduce((a, b) => a + b)).toBeLessThanOrEqual(6);
    // A read that takes longer than a tick is not repeated meanwhile.
    for (const per of increase('Range')) expect(per).toSatisfy((count) => count >= 5 && count <= 11);
    expect(increase('Alarm')).toEqual([0, 0, 0]);
    // Nothing is written, except one entry per new leader if a busy machine causes an election.
    const [before, after] = [first, last].map((sample) => sample?.members[0]?.status);
    const elections = (after?.term ?? 0n) - (before?.term ?? 0n);
    expect((after?.raftIndex ?? 0n) - (before?.raftIndex ?? 0n)).toBeLessThanOrEqual(elections);
  });
});

describe('failures', () => {
  test('a frozen member does not delay the others, and is polled again after it recovers', async () => {
    const cluster = await startTestCluster({ members: 3, tls: 'mtls' });
    const one = startTestPolling(toLabConnection(cluster));
    await one.until('all members', hasFullMembers(3));
    const frozen = await pickFollower(cluster);
    pause(frozen);
    await one.until('its error', (sample) => findMemberSample(sample, frozen.name)?.statusError?.kind === 'timeout');
    const from = one.samples.length;
    await one.until('eight ticks', () => one.samples.length >= from + 8);
    const ticks = one.samples.slice(from, from + 8);
    for (const sample of ticks) {
      expect(findMemberSample(sample, frozen.name)).toMatchObject({
        statusError: { kind: 'timeout' },
        metricsError: { kind: 'timeout' },
      });
      for (const { name, status, metrics } of sample.members) {
        if (name !== frozen.name)
          expect([status?.version, metrics !== undefined]).toEqual([expect.stringMatching(/^3\.4\./), true]);
      }
    }
    // A poller that waited for the frozen member again would deliver no sample before its deadline.
    const waits = ticks.map(({ mono }, at) => (one.arrivals[from + at] ?? Number.POSITIVE_INFINITY) - mono);
    expect(Math.min(...waits)).toBeLessThan(sampleDeadlineMs / 2);
    resume(frozen);
    await one.until('all members again', hasFullMembers(3));
  });

  test('a killed member fails immediately as refused, and is found again after its restart', async () => {
    const cluster = await startTestCluster({ members: 3 });
    const one = startTestPolling(toLabConnection(cluster));
    await one.until('all members', hasFullMembers(3));
    const patient = startTestPolling(toLabConnection(cluster), { intervalSeconds: 60, sampleOnDisconnect: true });
    await patient.until('all members', hasFullMembers(3));
    const killed = await pickFollower(cluster);
    const isRefused = (next: ClusterSample) => findMemberSample(next, killed.name)?.statusError?.kind === 'refused';
    const seenEarly = patient.until('its error, long before the next sample is due', isRefused);
    await kill9(killed);
    const sample = await one.until('its error', isRefused);
    await seenEarly;
    expect(findMemberSample(sample, killed.name)).toMatchObject({ id: killed.id, metricsError: { kind: 'refused' } });
    await restart(cluster, killed);
    await one.until('all members again', hasFullMembers(3));
  });

  test('without quorum, keeps polling the survivor, and stops reading through it once it has no leader', async () => {
    const cluster = await startTestCluster({ members: 3 });
    const one = startTestPolling(toLabConnection(cluster, { commandTimeoutMs: 1_000 }), {
      intervalSeconds: 0.5,
    });
    await one.until('all members', hasFullMembers(3));
    await Promise.all(cluster.members.slice(1).map(kill9));
    const sample = await one.until('no leader', (next) => {
      const row = findMemberSample(next, 'm1');
      return row?.status !== undefined && row.status.leaderId === undefined && row.linearizable === undefined;
    });
    expect(sample.members).toHaveLength(3);
    expect(findMemberSample(sample, 'm1')?.status?.errors).toContain('etcdserver: no leader');
    expect(findMemberSample(sample, 'm1')?.metrics).toBeDefined();
  });

  test('still produces samples with endpoint errors when nothing responds', async () => {
    const connection = {
      endpoints: ['http://127.0.0.1:9', 'http://nowhere.invalid:2379'],
      metricsUrls: [],
      expand: true,
    };
    const one = startTestPolling({
      ...connection,
      tls: { insecureSkipVerify: false },
      dialTimeoutMs: 500,
      commandTimeoutMs: 500,
    });
    const sample = await one.until(
      'a later sample without a timeout',
      ({ endpoints }) => one.samples.length > 1 && endpoints.every(({ error }) => error.kind !== 'timeout'),
    );
    expect(sample.members).toEqual([]);
    expect(sample.endpoints.map(({ error }) => error.kind)).toEqual(['refused', 'dns']);
  });
});

describe('shutdown', () => {
  test('is immediate, even while waiting for a frozen member', async () => {
    const cluster = await startTestCluster({ members: 3, tls: 'mtls' });
    // These timeouts put the sample deadline far beyond the test timeout.
    const timeouts = { commandTimeoutMs: 3_600_000, dialTimeoutMs: 3_600_000 };
    const one = startTestPolling(toLabConnection(cluster, timeouts), { intervalSeconds: 3600 });
    await one.until('all members', hasFullMembers(3));
    const frozen = await pickFollower(cluster);
    pause(frozen);
    one.poller.sampleNow();
    await expect(frozen.api.status(300)).rejects.toThrow();
    expect(one.samples).toHaveLength(1);
    await one.stop();
    resume(frozen);
  });
});

describe('membership changes', () => {
  test('a cluster recreated at the same addresses', async () => {
    const cluster = await startTestCluster({ members: 1 });
    const one = startTestPolling(toLabConnection(cluster));
    const before = await one.until('the member', hasFullMembers(1));
    const [member] = cluster.members;
    if (member === undefined) throw new Error('no member');
    await kill9(member);
    rmSync(member.dataDir, { recursive: true });
    const flags = member.flags.map((flag) =>
      flag.includes('-cluster-token=') ? '--initial-cluster-token=anew' : flag,
    );
    const again = { ...member, flags };
    open.push({ stop: async () => again.child && killChild(again.child) });
    await launchMember(again, { initialCluster: `${member.name}=${member.peerUrl}`, state: 'new' });
    const after = await one.until(
      'its successor',
      (sample) => hasFullMembers(1)(sample) && sample.clusterId !== before.clusterId,
    );
    expect(after.members[0]?.id).not.toBe(before.members[0]?.id);
  });

  test('replaced at the same URLs: the new id takes the row of the old one', async () => {
    const cluster = await startTestCluster({ members: 3 });
    const one = startTestPolling(toLabConnection(cluster));
    await one.until('all members', hasFullMembers(3));
    const old = await pickFollower(cluster);
    await removeMember(cluster, old);
    const { api } = await waitForLeader(cluster);
    const added = await eventually(async () => api.memberAdd(old.peerUrl, false));
    rmSync(old.dataDir, { recursive: true });
    const again = { ...old, child: undefined };
    open.push({ stop: async () => again.child && killChild(again.child) });
    const peers = [...cluster.members, old].map(({ name, peerUrl }) => `${name}=${peerUrl}`);
    await joinCluster(again, peers.join(','));
    const replaced = await one.until(
      'the new one',
      (sample) => hasFullMembers(3)(sample) && findMemberSample(sample, old.name)?.id !== old.id,
    );
    expect(findMemberSample(replaced, old.name)).toMatchObject({ id: added.id, endpoint: old.clientUrl });
    expect(replaced.endpoints).toEqual([]);
  });

  test('added, unstarted, learner, promoted, removed', async () => {
    const cluster = await startTestCluster({ members: 3 });
    const one = startTestPolling(toLabConnection(cluster));
    await one.until('all members', hasFullMembers(3));
    const api = cluster.members[0]?.api;
    // etcd rejects this with "unhealthy cluster" until the peers have been connected for five seconds.
    const added = await eventually(async () => api?.memberAdd('http://127.0.0.1:9', true));
    const waiting = await one.until('the unstarted one', ({ members }) => members.length === 4);
    expect(waiting.members.find(({ id }) => id === added.id)).toMatchObject({
      name: '',
      statusError: { kind: 'unstarted' },
    });
    await api?.memberRemove(added.id ?? '');
    await one.until('it gone', ({ members }) => members.length === 3);
    const learner = await addLearner(cluster, 'l1');
    const learning = await one.until('the learner', (sample) => findMemberSample(sample, 'l1')?.status !== undefined);
    expect(findMemberSample(learning, 'l1')).toMatchObject({ learner: true, status: { learner: true } });
    expect(findMemberSample(learning, 'l1')?.metrics).toBeDefined();
    await promote(cluster, learner);
    await one.until(
      'a voter',
      (sample) => findMemberSample(sample, 'l1')?.learner === false && hasFullMembers(4)(sample),
    );
    const gone = await pickFollower(cluster);
    await removeMember(cluster, gone);
    await one.until(
      'it removed',
      (sample) => findMemberSample(sample, gone.name) === undefined && hasFullMembers(3)(sample),
    );
    await addMember(cluster, 'n1');
    await one.until('the new one', hasFullMembers(4));
  });
});
