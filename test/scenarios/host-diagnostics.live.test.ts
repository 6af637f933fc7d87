import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { killChild, startChild } from '../../lab/children.ts';
import { startLoad } from '../../lab/clients/load.ts';
import { fillQuota } from '../../lab/clients/quota.ts';
import { toLabConnection } from '../../lab/cluster/connection.ts';
import { waitForLeader } from '../../lab/cluster/leadership.ts';
import type { LabMember } from '../../lab/cluster/member.ts';
import { kill9 } from '../../lab/inject/signals.ts';
import { slowDownDisk } from '../../lab/inject/slow-disk.ts';
import { runProgram } from '../../lab/program/program.ts';
import { eventually } from '../../lab/wait.ts';
import type { DiskWriter } from '../../src/etcd/host/disk-writers.ts';
import { diskDiagnostic } from '../../src/tools/diagnostics/disk.ts';
import { runWithConsent } from '../tools/diagnostics/run-with-consent.ts';
import { listOtherMembers, selectClusters, setUpLab } from './lab.ts';

const lab = setUpLab();

describe.each(selectClusters([{ version: '3.4' }, { version: '3.5' }]))(
  'the host of an etcd $version',
  ({ version }) => {
    test('has a server log that shows a slow disk, a full quota and a lost leader', async () => {
      const cluster = await lab.cluster({ members: 3, version, quotaBytes: 4 * 2 ** 20 });
      const waitForLogLine = (member: LabMember, words: RegExp) =>
        eventually(() => words.test(readFileSync(member.logFile, 'utf8')), { label: `${words} in the log` });
      const listLogKinds = async ({ logFile }: LabMember) => {
        const endpoint = cluster.members.at(-1)?.clientUrl ?? '';
        const args = [
          'diagnose',
          'logs',
          '--log-file',
          logFile,
          '-o',
          'json',
          '--window',
          '0.5',
          '--endpoints',
          endpoint,
        ];
        const [result] = JSON.parse((await runProgram(args)).stdout).results;
        return { result, ids: result.data.kinds.map(({ id }: { id: string }) => id) };
      };

      const load = lab.keep(startLoad(cluster, { putsPerSecond: 10, seconds: 60 }));
      const slow = await waitForLeader(cluster);
      const heal = await slowDownDisk(slow, 1200);
      await waitForLogLine(slow, /slow fdatasync/);
      await waitForLogLine(slow, /apply request took too long/);
      await heal();
      await load.stop();
      const { result, ids } = await listLogKinds(slow);
      expect(ids).toEqual(expect.arrayContaining(['slow-fsync', 'slow-apply']));
      const fsync = result.data.kinds.find(({ id }: { id: string }) => id === 'slow-fsync');
      expect(fsync.longestSeconds).toBeGreaterThan(1.2);

      await fillQuota(cluster);
      const leader = await waitForLeader(cluster);
      const [other] = listOtherMembers(cluster, leader);
      if (other === undefined) throw new Error('a cluster of three');
      // Since 3.6, etcd logs an alarm only on a health request, such as a kubelet probe.
      await fetch(`${other.metricsUrl}/health`);
      await kill9(leader);
      await waitForLogLine(other, new RegExp(`lost leader ${leader.id}`));
      const after = await listLogKinds(other);
      expect(after.result.verdict).toBe('critical');
      expect(after.ids).toEqual(expect.arrayContaining(['no-space', 'lost-leader', 'peer-lost']));
    });

    test('has connections, counted by client and process, and slow requests by resource', async () => {
      const cluster = await lab.cluster({ version });
      const [member] = cluster.members;
      if (member === undefined) throw new Error('a cluster of one');
      const { port } = new URL(member.clientUrl);
      const socket = `<>/dev/tcp/127.0.0.1/${port}`;
      const ready = `${member.logFile}.clients`;
      const script = `exec 3${socket} 4${socket} 5${socket}; echo connected; sleep 60; true`;
      const client = startChild('bash', ['-c', script], ready);
      lab.keep({ stop: () => killChild(client) });
      await eventually(() => readFileSync(ready, 'utf8').includes('connected'), { label: 'three connections' });
      const heal = await slowDownDisk(member, 400);
      const isReported = async () => {
        await member.api.put('/registry/pods/default/web', new Uint8Array(64));
        return /apply request took too long|request stats/.test(readFileSync(member.logFile, 'utf8'));
      };
      await eventually(isReported, { label: 'a slow put' });
      await heal();

      const log = ['--log-file', member.logFile, '-o', 'json'];
      const args = ['clients', ...log, '--window', '0.5', '--endpoints', member.clientUrl];
      // The kernel's socket table can miss a connection while other tests open and close theirs.
      const data = await eventually(async () => {
        const [result] = JSON.parse((await runProgram(['diagnose', ...args])).stdout).results;
        expect(result.data.clients).toContainEqual({ name: '127.0.0.1 bash', connections: 3, slow: null });
        return result.data;
      });
      expect(data.resources).toContainEqual(
        expect.objectContaining({ name: 'pods', mostly: expect.stringMatching(/^Put/) }),
      );
    });

    test('has a disk, and a process that writes to it', async ({ skip }) => {
      const cluster = await lab.cluster({ version });
      const [member] = cluster.members;
      if (member === undefined) throw new Error('a cluster of one');
      const load = lab.keep(startLoad(cluster, { putsPerSecond: 50, seconds: 60 }));
      const file = join(cluster.directory, 'written');
      // At most 640 MB.
      const writer = startChild(
        'dd',
        ['if=/dev/zero', `of=${file}`, 'bs=32k', 'count=20000', 'oflag=dsync'],
        `${file}.log`,
      );
      lab.keep({ stop: () => killChild(writer) });

      const connection = toLabConnection(cluster, { dataDir: member.dataDir });
      const { result } = await runWithConsent(diskDiagnostic, { view: undefined, connection });
      await load.stop();
      if (result === undefined) throw new Error('it returned no result');
      if (/is not on a local disk/.test(result.summary)) return skip(result.summary);
      expect(result.summary).toMatch(/^a write to \S+ takes /);
      const { writers } = result.data as { readonly writers: readonly DiskWriter[] };
      expect(writers).toContainEqual(expect.objectContaining({ pid: writer.pid, name: 'dd', onSameDisk: true, file }));
      expect(writers).toContainEqual(expect.objectContaining({ pid: member.pid, isEtcd: true, onSameDisk: true }));
    });
  },
);
