import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { addUser, disableAuth } from '../../lab/cluster/auth.ts';
import { startCluster } from '../../lab/cluster/cluster.ts';
import { waitForLeader } from '../../lab/cluster/leadership.ts';
import { fetchMemberPage } from '../../lab/cluster/scrape.ts';
import { restart } from '../../lab/inject/signals.ts';
import { eventually } from '../../lab/wait.ts';

describe('other cluster configurations', () => {
  test('a rolling upgrade from 3.4 to 3.5 passes through a mixed cluster', async () => {
    const cluster = await startCluster({ members: 3, version: '3.4', names: ['a', 'b', 'c'] });
    try {
      await (await waitForLeader(cluster)).api.put('kept', 'x');
      for (const member of cluster.members) {
        await restart(cluster, member, { version: '3.5' });
        expect((await member.api.status()).version).toMatch(/^3\.5\./);
        const versions = await Promise.all(
          cluster.members.map(async (one) => (await one.api.status()).version.slice(0, 3)),
        );
        expect(versions.filter((version) => version === '3.5')).toHaveLength(cluster.members.indexOf(member) + 1);
      }
      const kept = await cluster.members[2]?.api.range('kept');
      expect(kept?.has(2)).toBe(true);
    } finally {
      await cluster.stop();
    }
  });

  test('separate HTTP and gRPC ports, a serverAuth-only certificate, and authentication', async () => {
    const cluster = await startCluster({
      members: 1,
      version: '3.5',
      tls: 'mtls',
      splitHttp: true,
      serverUsage: ['server'],
      clientName: '',
      auth: { password: 'secret' },
    });
    try {
      const [member] = cluster.members;
      if (member === undefined) throw new Error('no member');
      expect(member.metricsUrl).toBe(member.httpUrl);
      expect(member.metricsUrl).not.toBe(member.clientUrl);
      expect((await fetchMemberPage(cluster, member, '/version')).body).toContain('3.5.');
      await member.api.put('x', 'y');
      await addUser(cluster, 'guest', 'guest');
      expect(await member.api.authenticate('guest', 'guest')).not.toBe('');
      const token = cluster.token;
      cluster.token = undefined;
      await expect(member.api.put('x', 'y')).rejects.toThrow(/user name is empty|permission denied/);
      cluster.token = token;
      await disableAuth(cluster);
      await member.api.put('x', 'y');
    } finally {
      await cluster.stop();
    }
  });

  test('members that advertise loopback have hosts of their own', async () => {
    const cluster = await startCluster({ members: 3, advertise: 'loopback', tls: 'mtls' });
    try {
      const listed = (await cluster.members[1]?.api.memberList()) ?? [];
      expect(new Set(listed.flatMap((row) => row.clientUrls)).size).toBe(1);
      expect(listed[0]?.clientUrls[0]).toMatch(/^https:\/\/127\.0\.0\.1:/);
      expect(new Set(cluster.endpoints.map((endpoint) => new URL(endpoint).hostname)).size).toBe(3);
      expect(existsSync(join(cluster.directory, 'pki', 'ca.crt'))).toBe(true);
    } finally {
      await cluster.stop();
    }
  });

  test('seven members, and an impossible start fails fast with a reason', async () => {
    const cluster = await startCluster({ members: 7 });
    expect(await (await waitForLeader(cluster)).api.memberList()).toHaveLength(7);
    await cluster.stop();
    await expect(startCluster({ extraArgs: ['--no-such-flag'] })).rejects.toThrow(/m1.*has ended/);
  });

  test('a name with escape sequences, and the CORRUPT alarm', async () => {
    const name = '\u001b[31mred\u202e';
    const cluster = await startCluster({ names: [name] });
    try {
      const { api, id } = await waitForLeader(cluster);
      expect((await api.memberList())[0]?.name).toBe(name);
      await api.raiseAlarm(id, 'CORRUPT');
      expect((await api.status()).errors.join()).toContain('CORRUPT');
      await api.disarmAlarm(id, 'CORRUPT');
      expect((await api.status()).errors).toEqual([]);
    } finally {
      await cluster.stop();
    }
  });

  test.each(['SIGTERM', 'SIGKILL'] as const)('nothing outlives a process that exits via %s', async (signal) => {
    const script = join(import.meta.dirname, '../../lab/cluster/hold-cluster.ts');
    const holder = spawn(process.execPath, [script], { stdio: ['ignore', 'pipe', 'inherit'] });
    const [line] = await once(holder.stdout, 'data');
    const { directory, members }: { directory: string; members: number[] } = JSON.parse(String(line));
    for (const pid of members) expect(existsSync(`/proc/${pid}`)).toBe(true);
    holder.kill(signal);
    await once(holder, 'exit');
    expect(holder.signalCode).toBe(signal);
    await eventually(() => members.every((pid) => !isAlive(pid)), { label: 'all members gone' });
    // After SIGKILL, only the sender can clean up.
    if (signal === 'SIGTERM') expect(existsSync(directory)).toBe(false);
    rmSync(directory, { recursive: true, force: true });
  });
});

/** Whether a process exists and is not a zombie. */
function isAlive(pid: number): boolean {
  try {
    return !/^State:\s+Z/m.test(readFileSync(`/proc/${pid}/status`, 'utf8'));
  } catch {
    return false;
  }
}
