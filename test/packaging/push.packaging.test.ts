import { execFile } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, utimesSync, writeFileSync } from 'node:fs';
import { get } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { killChild, removeAtExit, removeDirectory, startChild } from '../../lab/children.ts';
import { createAuthority, issueServerCert, writePem } from '../../lab/cluster/certificates.ts';
import { findFreePort } from '../../lab/cluster/ports.ts';
import { unpackFromSuite } from '../../lab/servers/apt.ts';
import { resolveCachePath } from '../../lab/servers/cache.ts';
import { eventually } from '../../lab/wait.ts';

const unpacked = resolveCachePath('docker-registry');
/** The type of the list depends on buildah's version. */
const accept = [
  'application/vnd.oci.image.manifest.v1+json',
  'application/vnd.oci.image.index.v1+json',
  'application/vnd.docker.distribution.manifest.list.v2+json',
].join(', ');
const directory = mkdtempSync(join(tmpdir(), 'etcdoc-push-'));
const authority = await createAuthority();
let registry: ReturnType<typeof startChild>;
let host: string;

const queryRegistry = (path: string) =>
  new Promise<Record<string, unknown>>((resolve, reject) => {
    get(`https://${host}/v2/${path}`, { ca: authority.pem, headers: { accept } }, (answer) =>
      json(answer).then((body) => resolve(body as Record<string, unknown>), reject),
    ).on('error', reject);
  });

/** Runs a program with its own image store and trusted CA. */
const run = (file: string, ...args: readonly string[]) =>
  promisify(execFile)(file, args, {
    env: {
      ...process.env,
      BUILDAH_ISOLATION: 'chroot',
      CONTAINERS_STORAGE_CONF: join(directory, 'storage.conf'),
      SSL_CERT_FILE: join(directory, 'ca.crt'),
    },
  });

/** Starts a registry and pushes a base image for both architectures. */
beforeAll(async () => {
  removeAtExit(directory);
  if (!existsSync(unpacked)) await unpackFromSuite('bookworm', ['docker-registry'], unpacked);
  host = `127.0.0.1:${await findFreePort()}`;
  const { cert, key } = writePem(directory, 'registry', await issueServerCert(authority));
  writeFileSync(join(directory, 'ca.crt'), authority.pem);
  const [root, runRoot, images] = ['root', 'run', 'images'].map((name) => join(directory, name));
  const storage = { driver: 'vfs', graphroot: root, runroot: runRoot };
  const lines = Object.entries(storage).map(([name, value]) => `${name} = ${JSON.stringify(value)}`);
  writeFileSync(join(directory, 'storage.conf'), `[storage]\n${lines.join('\n')}\n`);
  const http = { addr: host, tls: { certificate: cert, key } };
  const config = join(directory, 'registry.yml');
  writeFileSync(config, JSON.stringify({ version: 0.1, storage: { filesystem: { rootdirectory: images } }, http }));
  registry = startChild(join(unpacked, 'usr/bin/docker-registry'), ['serve', config], join(directory, 'log'));
  await eventually(
    () =>
      queryRegistry('').then(
        () => true,
        () => false,
      ),
    { label: 'the registry answers' },
  );

  const context = join(directory, 'base');
  mkdirSync(context);
  writeFileSync(join(context, 'Dockerfile'), 'FROM scratch\nCOPY Dockerfile /base\n');
  const bases = ['amd64', 'arm64'].map((architecture) => `${host}/base:${architecture}`);
  for (const base of bases) {
    const platform = `linux/${base.split(':').at(-1)}`;
    await run('buildah', 'build', '--platform', platform, '--tag', base, context);
    await run('buildah', 'push', base, `docker://${base}`);
  }
  await run('buildah', 'manifest', 'create', 'base', ...bases.map((base) => `docker://${base}`));
  await run('buildah', 'manifest', 'push', '--all', 'base', `docker://${host}/base:1`);
});
afterAll(async () => {
  if (registry !== undefined) await killChild(registry);
  removeDirectory(directory);
});

test("the multi-arch release image contains each architecture's executable from dist/", async () => {
  const checkout = join(directory, 'checkout');
  for (const path of ['scripts/push-image.sh', 'Dockerfile', '.dockerignore', 'LICENSE'])
    cpSync(path, join(checkout, path));
  mkdirSync(join(checkout, 'dist'));
  // The script uses the existing build output, so two distinguishable files are enough.
  const files = { amd64: 'etcdoc-linux-x64', arm64: 'etcdoc-linux-arm64' };
  const notices = 'etcdoc-0.1.0-THIRD-PARTY-NOTICES.txt';
  for (const file of [...Object.values(files), notices]) writeFileSync(join(checkout, 'dist', file), file);
  const earlier = join(checkout, 'dist/etcdoc-0.0.9-THIRD-PARTY-NOTICES.txt');
  writeFileSync(earlier, 'of an earlier version');
  utimesSync(earlier, 0, 0);

  const name = `${host}/etcdoc:0.1.0`;
  await run(join(checkout, 'scripts/push-image.sh'), name, '--build-arg', `RUNTIME_IMAGE=${host}/base:1`);

  const { manifests } = (await queryRegistry('etcdoc/manifests/0.1.0')) as {
    manifests: { digest: string; platform: { architecture: keyof typeof files } }[];
  };
  expect(manifests.map(({ platform }) => platform.architecture)).toEqual(Object.keys(files));
  for (const { digest, platform } of manifests) {
    const { layers, config } = (await queryRegistry(`etcdoc/manifests/${digest}`)) as {
      layers: { mediaType: string }[];
      config: { digest: string };
    };
    expect(layers.at(-1)?.mediaType).toBe('application/vnd.oci.image.layer.v1.tar+zstd');
    expect(await queryRegistry(`etcdoc/blobs/${config.digest}`)).toMatchObject({
      architecture: platform.architecture,
      config: { User: '65532:65532', Entrypoint: ['/usr/local/bin/etcdoc'] },
    });
    const pulled = `docker://${host}/etcdoc@${digest}`;
    const { stdout: container } = await run('buildah', 'from', '--pull-always', pulled);
    const { stdout: mounted } = await run('buildah', 'mount', container.trim());
    const read = (path: string) => readFileSync(join(mounted.trim(), 'usr', path), 'utf8');
    expect(read('local/bin/etcdoc')).toBe(files[platform.architecture]);
    expect(read('share/doc/etcdoc/THIRD-PARTY-NOTICES')).toBe(notices);
  }
});
