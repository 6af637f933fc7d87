import { execFileSync } from 'node:child_process';
import { readdirSync, rmSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import type { LabCluster } from '../cluster/lab-cluster.ts';
import { waitForLeader } from '../cluster/leadership.ts';
import { isRunning, type LabMember, waitUntilReady } from '../cluster/member.ts';
import { rejoinMember, restoreSingleMember } from '../cluster/restore.ts';
import { supervise } from '../cluster/supervisor.ts';
import { kill9, pause, restart, resume } from '../inject/signals.ts';
import { moveToSmallDisk } from '../inject/small-disk.ts';
import { startAlone } from '../inject/startup-faults.ts';
import { eventually, sleep } from '../wait.ts';
import { type Faults, type Injection, listOthers, matchAtRisk } from './fault.ts';

const restartDelayMs = 2000;

export const processFaults = {
  crash: {
    description: 'a follower is killed (kill -9)',
    aliases: ['kill', 'killed'],
    inject: (cluster, member) => killMembers(cluster, [member]),
    headline: matchAtRisk,
    expected: { cause: 'member-down' },
    recording: { name: 'member-killed', seconds: { before: 8, during: 12, after: 10 } },
    isInDemo: true,
  },
  hang: {
    description: 'a follower hangs (SIGSTOP)',
    aliases: ['pause', 'frozen'],
    inject: async (_, member) => {
      pause(member);
      return { recover: () => resume(member) };
    },
    headline: matchAtRisk,
    expected: { cause: 'member-hung' },
    recording: { name: 'hung', seconds: { before: 8, during: 15, after: 6 } },
    isInDemo: true,
  },
  'lost-quorum': {
    description: 'the leader and a follower are killed',
    aliases: ['quorum-lost'],
    inject: async (cluster, follower) => killMembers(cluster, [await waitForLeader(cluster), follower]),
    headline: () => /^NO WRITES .*quorum/i,
    expected: { cause: 'quorum-lost' },
    recording: { name: 'quorum-lost-and-regained', seconds: { before: 8, during: 15, after: 10 } },
  },
  'two-of-five': {
    description: 'two followers in a cluster of five are killed',
    cluster: { members: 5 },
    target: 'leader',
    inject: (cluster, leader) => killMembers(cluster, listOthers(cluster, leader).slice(0, 2)),
    headline: matchAtRisk,
  },
  'lost-for-good': {
    description: 'two of three members are lost with their disks',
    reports: ['canonical/k8s-snap#1696', 'etcd-io/etcd#13765'],
    inject: async (cluster, survivor) => {
      const lost = listOthers(cluster, survivor);
      await Promise.all(lost.map(kill9));
      for (const { dataDir } of lost) rmSync(dataDir, { recursive: true });
      const recover = async () => {
        await restoreSingleMember(cluster, survivor);
        for (const member of lost) await rejoinMember(cluster, member);
      };
      return { recover };
    },
    headline: () => /NO WRITES +Quorum is lost: 2 of 3 voters are down/,
    expected: { cause: 'quorum-lost' },
  },
  'cold-start': {
    description: 'all members went down, and one is back',
    reports: ['k3s-io/k3s#5369'],
    isPreexisting: true,
    inject: async (cluster) => {
      const [first, ...others] = cluster.members as [LabMember, ...LabMember[]];
      await startAlone(cluster, first);
      return { affected: [first], endpoints: cluster.endpoints, recover: () => startMembers(cluster, others) };
    },
    headline: ({ name }) => new RegExp(`NO ANSWER.*${name} is waiting for`),
    expected: { cause: 'member-starting' },
  },
  'raft-log-lost': {
    description: 'the data directory of a follower is deleted, and it panics at each start',
    reports: ['etcd-io/etcd#16220', 'bitnami/charts#1362'],
    inject: async (cluster, member) => {
      await kill9(member);
      rmSync(member.dataDir, { recursive: true });
      const stop = supervise(cluster, member, restartDelayMs);
      return { recover: () => stop().then(() => replaceMember(cluster, member)), close: stop };
    },
    headline: ({ name }) => new RegExp(`^AT RISK ${name} keeps restarting`),
    expected: { cause: 'member-down' },
  },
  'disk-full': {
    description: 'the disk of a follower is full, and it exits at each start',
    reports: ['Azure/acs-engine#382'],
    inject: async (cluster, member) => {
      const disk = await moveToSmallDisk(cluster, member);
      const stop = supervise(cluster, member, restartDelayMs);
      // etcdoc needs a sample to find the new data directory.
      await sleep(2 * restartDelayMs);
      disk.fill();
      const { api } = await waitForLeader(cluster);
      const hasExited = async () =>
        !isRunning(member) || !(await api.put('large', 'x'.repeat(200_000)).then(() => true));
      await eventually(hasExited, { label: 'the member to exit' });
      const recover = async () => {
        await stop();
        disk.freeSpace();
        await restart(cluster, member);
      };
      return { recover, close: () => stop().then(disk.close) };
    },
    headline: ({ name }) => new RegExp(`^AT RISK ${name} .*: its disk is full`),
    // After a crash loop, a member must stay up for a while to count as healthy.
    expected: { cause: 'member-down', settleSeconds: 30 },
  },
  'file-descriptors': {
    description: 'leaked connections use up the file descriptors of a follower, and it exits',
    reports: ['apache/apisix#7078'],
    inject: async (cluster, member) => {
      const limit = 200;
      execFileSync('prlimit', ['--pid', String(member.pid), `--nofile=${limit}:${limit}`]);
      const sockets = openConnections(member, 0.87 * limit - readdirSync(`/proc/${member.pid}/fd`).length);
      await sleep(6_000);
      sockets.push(...openConnections(member, limit / 4));
      // etcd purges old files every 30 seconds, and exits if it cannot open the directory.
      await eventually(async () => !isRunning(member), { timeoutMs: 45_000, label: 'the member to exit' });
      for (const socket of sockets) socket.destroy();
      return { recover: () => restart(cluster, member) };
    },
    headline: ({ name }) => new RegExp(`^AT RISK ${name} went down with \\d+% of its file descriptors in use`),
    expected: { cause: 'member-down' },
  },
} satisfies Faults;

async function killMembers(cluster: LabCluster, members: readonly LabMember[]): Promise<Injection> {
  for (const member of members) await kill9(member);
  return { affected: members, recover: () => startMembers(cluster, members) };
}

/** Starts all members before waiting for any, because none becomes ready without quorum. */
async function startMembers(cluster: LabCluster, members: readonly LabMember[]): Promise<void> {
  for (const member of members) await restart(cluster, member, { wait: false });
  await waitUntilReady(cluster.members);
}

async function replaceMember(cluster: LabCluster, member: LabMember): Promise<void> {
  await kill9(member);
  rmSync(member.dataDir, { recursive: true, force: true });
  const { api } = await waitForLeader(cluster);
  await api.memberRemove(member.id);
  await eventually(() => api.memberAdd(member.peerUrl, false), { timeoutMs: 30_000, label: 'adding it again' });
  await restart(cluster, member);
}

/** The HTTP/2 client preface and an empty SETTINGS frame, which make etcd keep the connection open. */
const http2Preface = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0';

function openConnections({ clientUrl }: LabMember, count: number): Socket[] {
  const { hostname, port } = new URL(clientUrl);
  return Array.from({ length: count }, () => {
    const socket = connect(Number(port), hostname).on('error', () => {});
    socket.write(http2Preface);
    return socket;
  });
}
