import { execFileSync } from 'node:child_process';
import { readdirSync, rmSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { kill9, restart } from '../../test/lab/faults.ts';
import type { LabCluster } from '../../test/lab/lab-cluster.ts';
import { currentLeader, someFollower } from '../../test/lab/leadership.ts';
import { isRunning, type LabMember } from '../../test/lab/member.ts';
import { moveToSmallDisk } from '../../test/lab/small-disk.ts';
import { supervise } from '../../test/lab/supervisor.ts';
import { eventually, sleep } from '../../test/lab/wait.ts';
import type { Troubles } from './trouble.ts';

const pauseMs = 2000;

/** Members whose process ends. */
export const ends: Troubles = {
  'raft-log-lost': {
    words: 'the data directory of a follower was emptied, and it panics at each start',
    reports: ['etcd-io/etcd#16220', 'bitnami/charts#1362'],
    cause: 'member-down',
    begin: async (cluster) => {
      const member = await someFollower(cluster);
      await kill9(member);
      rmSync(member.dataDir, { recursive: true });
      const stop = supervise(cluster, member, pauseMs);
      return {
        headline: new RegExp(`^AT RISK ${member.name} keeps restarting`),
        heal: () => stop().then(() => rejoin(cluster, member)),
        close: stop,
      };
    },
  },
  'disk-full': {
    words: 'the disk of a follower is full, and it ends at each start',
    reports: ['Azure/acs-engine#382'],
    cause: 'member-down',
    lingers: [30, 'a member that kept restarting has to run for a while'],
    begin: async (cluster) => {
      const member = await someFollower(cluster);
      const disk = await moveToSmallDisk(cluster, member);
      const stop = supervise(cluster, member, pauseMs);
      // Who looks has seen where its files are.
      await sleep(2 * pauseMs);
      disk.fill();
      const { api } = await currentLeader(cluster);
      const hasEnded = async () =>
        !isRunning(member) || !(await api.put('large', 'x'.repeat(200_000)).then(() => true));
      await eventually(hasEnded, { what: 'its end' });
      return {
        headline: new RegExp(`^AT RISK ${member.name} .*: its disk is full`),
        heal: async () => {
          await stop();
          disk.makeRoom();
          await restart(cluster, member);
        },
        close: () => stop().then(disk.close),
      };
    },
  },
  'file-descriptors': {
    words: 'connections that nobody closes use up the file descriptors of a follower, and it ends',
    reports: ['apache/apisix#7078'],
    cause: 'member-down',
    begin: async (cluster) => {
      const member = await someFollower(cluster);
      const limit = 200;
      execFileSync('prlimit', ['--pid', String(member.pid), `--nofile=${limit}:${limit}`]);
      const sockets = openConnections(member, 0.87 * limit - readdirSync(`/proc/${member.pid}/fd`).length);
      await sleep(3 * pauseMs);
      sockets.push(...openConnections(member, limit / 4));
      // It looks for old files to purge every 30 seconds, and ends when it cannot.
      await eventually(async () => !isRunning(member), { timeoutMs: 45_000, what: 'its end' });
      for (const socket of sockets) socket.destroy();
      return {
        headline: new RegExp(`^AT RISK ${member.name} went down with \\d+% of its file descriptors in use`),
        heal: () => restart(cluster, member),
      };
    },
  },
};

async function rejoin(cluster: LabCluster, member: LabMember): Promise<void> {
  await kill9(member);
  rmSync(member.dataDir, { recursive: true, force: true });
  const { api } = await currentLeader(cluster);
  await api.memberRemove(member.id);
  await eventually(() => api.memberAdd(member.peerUrl, false), { timeoutMs: 30_000, what: 'adding it again' });
  await restart(cluster, member);
}

/** What a client of HTTP/2 says first, and its settings: etcd keeps such a connection. */
const greeting = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0';

function openConnections({ clientUrl }: LabMember, count: number): Socket[] {
  const { hostname, port } = new URL(clientUrl);
  return Array.from({ length: count }, () => {
    const socket = connect(Number(port), hostname).on('error', () => {});
    socket.write(greeting);
    return socket;
  });
}
