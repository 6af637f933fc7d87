// @module-tag safety

import { describe, expect, onTestFinished, test } from 'vitest';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import { toLabConnection } from '../../../lab/cluster/connection.ts';
import { waitForLeader } from '../../../lab/cluster/leadership.ts';
import { kill9, pause, restart, resume } from '../../../lab/inject/signals.ts';
import { filterTestable } from '../../../lab/servers/binaries.ts';
import { eventually } from '../../../lab/wait.ts';
import { createMemberClients } from '../../../src/etcd/transport/member-clients.ts';
import { hasRestartedSince, markProcess } from '../../../src/model/history/episodes/restart-evidence.ts';
import { fetchLeaseClock } from '../../../src/tools/actions/lease-clock.ts';
import { watchCluster } from '../../../src/tools/actions/watch-cluster.ts';

describe.each(filterTestable('3.4', '3.5', '3.6', '3.7'))('etcd %s', (version) => {
  test("the WAL of a peer and a lease id each show a member's restart, and not a pause", async () => {
    const startedAfter = Date.now();
    const cluster = await startCluster({ members: 3, version, inMemory: true });
    const closing = new AbortController();
    onTestFinished(async () => {
      closing.abort();
      await cluster.stop();
    });
    const leader = await waitForLeader(cluster);
    const member = cluster.members.find((other) => other !== leader) ?? expect.fail();
    const connection = { ...toLabConnection(cluster), dataDir: leader.dataDir };
    const watch = watchCluster(connection, closing.signal);

    /** Waits until the member responds, or until it does not. */
    const sampleMember = (isUp: boolean) =>
      eventually(async () => {
        const view = (await watch.sampleNow()) ?? expect.fail();
        const { sample } = view.members.find(({ id }) => id === member.id) ?? expect.fail();
        expect(sample.status !== undefined).toBe(isUp);
        return { view, sample };
      });
    const observe = async () => {
      const { view, sample } = await sampleMember(true);
      const clients = createMemberClients(view, connection);
      const reading = eventually(() => fetchLeaseClock(member.id, { ...clients, deadlineMs: 5000 }));
      const leaseClock = await reading.finally(clients.close);
      const { announcedIndex } = (await sampleMember(true)).sample;
      const plain = { ...sample, metrics: undefined, announcedIndex: undefined };
      return { byWal: { ...plain, announcedIndex }, byLease: { ...plain, leaseClock } };
    };

    const before = await observe();
    expect(before.byLease.leaseClock?.ms).toBeGreaterThan(startedAfter);
    expect(before.byLease.leaseClock?.ms).toBeLessThan(Date.now());
    // A restart moves the lease clock by the uptime, which must exceed the tolerance.
    await eventually(async () => expect(Date.now() - (before.byLease.leaseClock?.ms ?? 0)).toBeGreaterThan(3000));
    const mark = markProcess(before.byLease, { at: Date.now(), members: [] });
    const listEvidence = async () => Object.values(await observe()).map((sample) => hasRestartedSince(mark, sample));

    pause(member);
    await sampleMember(false);
    resume(member);
    expect(await listEvidence()).toEqual([false, false]);

    await kill9(member);
    await restart(cluster, member);
    expect(await listEvidence()).toEqual([true, true]);
  });
});
