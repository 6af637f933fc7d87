import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startCluster } from '../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../lab/cluster/lab-cluster.ts';
import { findFreePort } from '../../lab/cluster/ports.ts';
import { eventually } from '../../lab/wait.ts';
import { skipFor } from '../skips.ts';
import { isolationSkipReason } from './tools/isolation.ts';
import { bootHost, type SystemdHost } from './tools/systemd-host.ts';

let cluster: LabCluster;
let host: SystemdHost;
let port: number;

beforeAll(async () => {
  if (isolationSkipReason !== undefined) return;
  [cluster, port] = [await startCluster({ members: 1, version: '3.7', tls: 'mtls' }), await findFreePort()];
  if (cluster.tls === undefined) throw new Error('the cluster has no certificates');
  const settings = [`ETCDOC_ENDPOINTS=${cluster.endpoints.join(',')}`, `ETCDOC_LISTEN=127.0.0.1:${port}`];
  host = await bootHost(cluster.tls, `${settings.join('\n')}\n`, cluster.members[0]?.dataDir ?? '');
});
afterAll(async () => {
  await host?.stop();
  await cluster?.stop();
});

async function isHealthy(): Promise<boolean> {
  const answer = await fetch(`http://127.0.0.1:${port}/health`);
  return ((await answer.json()) as { status: string }).status === 'healthy';
}

async function untilHealthy(): Promise<void> {
  await eventually(isHealthy, { label: 'it is healthy' }).catch(async (error) => {
    throw new Error((await host.run('journalctl', '--unit=etcdoc', '--output=cat')).stdout, { cause: error });
  });
}

async function readProperty(name: string): Promise<string> {
  return (await host.run('systemctl', 'show', '--value', '--property', name, 'etcdoc.service')).stdout.trim();
}

const needsHost = skipFor(isolationSkipReason);

test(
  'under systemd the daemon serves with a key that only root may read, and may do nothing else',
  needsHost,
  async () => {
    const started = await host.run('systemctl', 'start', 'etcdoc.service', 'etcdoc-certificates.path');
    expect(started).toMatchObject({ code: 0, stderr: '' });
    await untilHealthy();
    const status = (await host.run('cat', `/proc/${await readProperty('MainPID')}/status`)).stdout;
    const field = (name: string) => new RegExp(`^${name}:\\s+(\\S+)`, 'm').exec(status)?.[1];
    expect(Number(field('Uid'))).toBeGreaterThan(60_000);
    expect({ caps: field('CapBnd'), fresh: field('NoNewPrivs'), filtered: field('Seccomp') }).toEqual({
      caps: '0'.repeat(16),
      fresh: '1',
      filtered: '2',
    });
  },
);

test('it reads its configuration again on reload, in the same process', needsHost, async () => {
  const before = await readProperty('MainPID');
  expect(await host.run('systemctl', 'reload', 'etcdoc.service')).toMatchObject({ code: 0, stderr: '' });
  await eventually(isHealthy);
  expect(await readProperty('MainPID')).toBe(before);
});

test('a new certificate starts it again, and it stops when asked', needsHost, async () => {
  const before = await readProperty('MainPID');
  const file = join(host.pki, 'client.crt');
  writeFileSync(file, readFileSync(file));
  const again = async () => !['0', before].includes(await readProperty('MainPID')) && (await isHealthy());
  await eventually(again, { label: 'it serves again' });
  expect((await host.run('systemctl', 'stop', 'etcdoc.service')).code).toBe(0);
  expect([await readProperty('Result'), await readProperty('ExecMainStatus')]).toEqual(['success', '0']);
});

/** Installs a drop-in for the service, as the docs describe. */
async function installDropIn(name: string) {
  const script = 'mkdir -p "$1" && printf %s "$2" >"$1/$3" && systemctl daemon-reload';
  const directory = '/run/systemd/system/etcdoc.service.d';
  const placed = await host.run('sh', '-c', script, 'sh', directory, readFileSync(join('systemd', name), 'utf8'), name);
  expect(placed).toMatchObject({ code: 0, stderr: '' });
}

test(
  'with the drop-in for who writes it reads the log of another user, with that one capability',
  needsHost,
  async () => {
    await installDropIn('who-writes.conf');
    expect(await host.run('systemctl', 'restart', 'etcdoc.service')).toMatchObject({ code: 0, stderr: '' });
    const status = (await host.run('cat', `/proc/${await readProperty('MainPID')}/status`)).stdout;
    expect(Number(/^Uid:\s+(\d+)/m.exec(status)?.[1])).toBeGreaterThan(60_000);
    expect(status).toMatch(/^CapEff:\s+0{15}4$/m);
    const written = async () => {
      await cluster.members[0]?.api.put('/app/a/1', 'x');
      const page = await (await fetch(`http://127.0.0.1:${port}/metrics`)).text();
      return /^etcdoc_resource_writes_per_second\{resource="\/app\/"\}/m.test(page);
    };
    await eventually(written, { label: 'who writes is told' });
    expect((await host.run('rm', '/run/systemd/system/etcdoc.service.d/who-writes.conf')).code).toBe(0);
    expect((await host.run('systemctl', 'stop', 'etcdoc.service')).code).toBe(0);
  },
);

test(
  'with the drop-in for an older systemd it reads the key itself, as root without a capability',
  needsHost,
  async () => {
    await installDropIn('before-systemd-247.conf');
    expect(await host.run('systemctl', 'start', 'etcdoc.service')).toMatchObject({ code: 0, stderr: '' });
    await untilHealthy();
    const status = (await host.run('cat', `/proc/${await readProperty('MainPID')}/status`)).stdout;
    expect(status).toMatch(/^Uid:\s+0\s/m);
    expect(status).toMatch(/^CapEff:\s+0{16}$/m);
  },
);
