import { chmodSync, mkdtempSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { startCluster } from '../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../lab/cluster/lab-cluster.ts';
import { findFreePort } from '../../lab/cluster/ports.ts';
import { readBuildVersion, resolveProgramFile } from '../../lab/program/program.ts';
import { eventually } from '../../lab/wait.ts';
import { startFromConfigFiles } from '../etcd/discovery/config-file-cluster.ts';
import { skipFor } from '../skips.ts';
import { startCompose } from './tools/compose.ts';
import { startContainerd } from './tools/containerd.ts';
import { containerSkipReason } from './tools/isolation.ts';
import { buildImage, type LocalImage } from './tools/local-image.ts';
import { runProcess } from './tools/run-process.ts';

let image: LocalImage;
beforeAll(async () => {
  if (containerSkipReason === undefined) image = await buildImage();
});
afterAll(() => image?.remove());

const hardened = ['--read-only', '--read-only-tmpfs=false', '--cap-drop=ALL', '--security-opt=no-new-privileges'];
// Container runtimes raise these limits by default, which needs a capability that some machines lack.
const limits = ['--ulimit=nofile=1024:1024', '--ulimit=nproc=1024:1024'];

/** Runs `podman` and waits for it to exit. */
function podman(...args: readonly string[]) {
  const call = image.podman(args);
  return runProcess(call.file, call.args);
}

/** Runs the image as documented: read-only root, no capabilities, host network. */
function run(options: readonly string[], ...args: readonly string[]) {
  return podman('run', '--rm', '--network=host', ...hardened, ...limits, ...options, image.name, ...args);
}

async function fetchHealth(port: number): Promise<string> {
  const answer = await fetch(`http://127.0.0.1:${port}/health`);
  return ((await answer.json()) as { status: string }).status;
}

describe('the image', skipFor(containerSkipReason), () => {
  test('declares its identity and how it runs', async () => {
    const { stdout } = await podman('image', 'inspect', image.name);
    const [{ Config }] = JSON.parse(stdout);
    const { version } = JSON.parse(readFileSync('package.json', 'utf8'));
    expect(Config).toMatchObject({
      User: '65532:65532',
      Entrypoint: ['/usr/local/bin/etcdoc'],
      ExposedPorts: { '8080/tcp': {} },
      StopSignal: 'SIGTERM',
      Labels: { 'org.opencontainers.image.licenses': 'Apache-2.0', 'org.opencontainers.image.version': version },
    });
    expect(await run([], '--version')).toEqual({ code: 0, stdout: `${await readBuildVersion()}\n`, stderr: '' });
  });

  test('contains the program and all licenses, but no build files', async () => {
    const { stdout } = await podman('diff', '--format', 'json', image.name, 'localhost/runtime-base');
    const files = Object.values(JSON.parse(stdout) as Record<string, string[]>).flat();
    expect(files.filter((path) => !files.some((other) => other.startsWith(`${path}/`))).toSorted()).toEqual([
      '/usr/local/bin/etcdoc',
      '/usr/share/doc/etcdoc/LICENSE',
      '/usr/share/doc/etcdoc/THIRD-PARTY-NOTICES',
    ]);
  });

  test('has the same executable as a build in this checkout', async () => {
    const { stdout: container } = await podman('create', image.name);
    const copy = join(image.directory, 'etcdoc');
    expect(await podman('cp', `${container.trim()}:/usr/local/bin/etcdoc`, copy)).toMatchObject({ code: 0 });
    expect(readFileSync(copy).equals(readFileSync(await resolveProgramFile()))).toBe(true);
  });

  describe('against a real cluster with mutual TLS', () => {
    let cluster: LabCluster;
    let connection: readonly string[];
    let mounted: readonly string[];
    beforeAll(async () => {
      cluster = await startCluster({ members: 1, version: '3.5', tls: 'mtls' });
      mounted = [`--volume=${join(cluster.directory, 'pki')}:/certs:ro`];
      connection = ['--endpoints', cluster.endpoints.join(',')];
      connection = [
        ...connection,
        '--cacert',
        '/certs/ca.crt',
        '--cert',
        '/certs/client.crt',
        '--key',
        '/certs/client.key',
      ];
    });
    afterAll(() => cluster?.stop());

    test('runs check as root, which owns the key', async () => {
      const { code, stdout, stderr } = await run([...mounted, '--user=0:0'], '--once', '--window', '1', ...connection);
      expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
      expect(stdout).toContain('1/1 member up');
    });

    test('prints a one-line error when the default user cannot read the key', async () => {
      const { code, stdout, stderr } = await run(mounted, '--once', ...connection);
      expect({ code, stdout }).toEqual({ code: 2, stdout: '' });
      expect(stderr).toMatch(/^etcdoc: .*permission denied.*\n$/);
    });

    test('is brought up and down by the compose file, with its limits', async () => {
      const [compose, port] = [await startCompose(image), await findFreePort()];
      const configured = mkdtempSync(join(image.directory, 'etc-'));
      const variables = {
        ETCDOC_ENDPOINTS: cluster.endpoints.join(','),
        ETCDOC_PKI: join(cluster.directory, 'pki'),
        ETCDOC_CONFIG_DIR: configured,
        ETCDOC_RUN_AS: '0:0',
        ETCDOC_LISTEN: `127.0.0.1:${port}`,
      };
      const own = ['--project-name', `etcdoc-${port}`];
      try {
        const up = await compose.run(variables, ...own, 'up', '--no-build', '--detach');
        expect(up.code, up.stderr).toBe(0);
        await eventually(async () => (await fetchHealth(port)) === 'healthy', {
          label: 'it is healthy',
        });
        const { stdout } = await podman('container', 'inspect', `etcdoc-${port}-etcdoc-1`);
        const [{ EffectiveCaps, HostConfig }] = JSON.parse(stdout);
        expect(EffectiveCaps ?? []).toEqual([]);
        expect(HostConfig).toMatchObject({
          ReadonlyRootfs: true,
          NetworkMode: 'host',
          Memory: 256 * 2 ** 20,
          PidsLimit: 64,
        });
        expect(HostConfig.SecurityOpt).toContain('no-new-privileges');
        const down = await compose.run(variables, ...own, 'down');
        expect(down.code, down.stderr).toBe(0);
      } finally {
        await compose.run(variables, ...own, 'down', '--timeout', '0');
        await compose.stop();
      }
    });

    test('serves, responds inside the container and exits on SIGTERM', async () => {
      const port = await findFreePort();
      const name = `etcdoc-${port}`;
      const serving = run(
        [...mounted, '--user=0:0', `--name=${name}`],
        'serve',
        '--listen',
        `127.0.0.1:${port}`,
        ...connection,
      );
      try {
        await eventually(async () => (await fetchHealth(port)) === 'healthy', {
          label: 'it is healthy',
        });
        const inside = await podman('exec', name, 'etcdoc', '--once', '--window', '1', ...connection);
        expect({ code: inside.code, stderr: inside.stderr }).toEqual({ code: 0, stderr: '' });
        expect((await podman('kill', '--signal=TERM', name)).code).toBe(0);
        expect(await serving).toMatchObject({ code: 0, stderr: '' });
      } finally {
        await podman('kill', '--signal=KILL', name);
      }
    });
  });

  test('checks an RKE2 server with the containerd command, given only the host location', async () => {
    const archive = join(image.directory, 'etcdoc.tar');
    const [containerd, server] = await Promise.all([
      startContainerd(),
      startFromConfigFiles('/var/lib/rancher/rke2'),
      image.save(archive),
    ]);
    const [file = '', ...words] = containerd.ctr;
    const data = 'var/lib/rancher/rke2/server';
    const mount = (path: string) =>
      `--mount=type=bind,src=${join(server.hostRoot, data, path)},dst=/host/${data}/${path},options=rbind:ro`;
    const ctr = (...args: readonly string[]) => runProcess(file, [...words, ...args]);
    const once = (...user: readonly string[]) =>
      ctr(
        'run',
        '--rm',
        '--net-host',
        '--read-only',
        ...user,
        mount('tls/etcd'),
        mount('db/etcd/config'),
        image.name,
        // The runtime shares container names between all containerd instances on a host.
        `once-${process.pid}`,
        'etcdoc',
        '--once',
        '--host-root',
        '/host',
      );
    // RKE2 creates these files with mode 0600.
    for (const path of ['tls/etcd/client.key', 'db/etcd/config']) chmodSync(join(server.hostRoot, data, path), 0o600);
    try {
      expect((await ctr('images', 'import', archive)).code).toBe(0);
      const { code, stdout, stderr } = await once('--user=0:0');
      expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
      expect(stdout).toContain('3/3 members up');
      const denied = await once();
      expect(denied.code).toBe(1);
      expect(denied.stdout).toContain("Run as root to read etcd's settings.");
    } finally {
      await containerd.stop();
      await server.stop();
    }
  });
});
