import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { hosts } from '../../../lab/hosts/host-trees.ts';
import { writeHost, writeHostFile } from '../../../lab/hosts/write-host.ts';
import { planConnection } from '../../../src/cli/options/connection-plan.ts';
import { discoverIfNeeded } from '../../../src/cli/options/discovery.ts';
import { type FlagValues, readSettings } from '../../../src/cli/options/read-settings.ts';
import { type ConnectionKey, connectionKeys } from '../../../src/cli/options/settings.ts';

const directory = mkdtempSync(join(tmpdir(), 'etcdoc-discovered-'));
const host = join(directory, 'kubeadm');
const empty = join(directory, 'empty');
const pki = join(host, 'etc/kubernetes/pki/etcd');
const toPath = (name: string) => join(directory, name);

beforeAll(async () => {
  const row = hosts.find(({ tree }) => tree === 'kubeadm');
  if (row === undefined) throw new Error('no row kubeadm');
  await writeHost(host, row);
  await writeHost(empty, { tree: 'talos' });
  for (const name of ['ca.crt', 'my.crt', 'my.key']) writeFileSync(toPath(name), 'x');
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const plan = async (flags: FlagValues<ConnectionKey>, env: Record<string, string> = {}, hostRoot = host) => {
  const settings = readSettings(connectionKeys, { hostRoot, ...flags }, env, undefined);
  return planConnection(settings, await discoverIfNeeded(settings));
};

describe('discovery has lower precedence than explicit settings', () => {
  test('supplies all settings and their origin when no endpoints are set', async () => {
    expect(await plan({})).toMatchObject({
      endpoints: ['https://127.0.0.1:2379'],
      origin: 'discovery: kubeadm, /etc/kubernetes/manifests/etcd.yaml',
      distribution: 'kubeadm',
      metricsUrls: ['http://127.0.0.1:2381/metrics'],
      tls: { ca: `${pki}/ca.crt`, cert: `${pki}/healthcheck-client.crt`, key: `${pki}/healthcheck-client.key` },
      certificateFiles: [
        { what: 'CA', path: `${pki}/ca.crt` },
        { what: 'client certificate', path: `${pki}/healthcheck-client.crt` },
        { what: 'server certificate', path: `${pki}/server.crt` },
        { what: 'peer certificate', path: `${pki}/peer.crt` },
      ],
    });
  });

  test.each<[string, FlagValues<ConnectionKey>, Record<string, string>]>([
    ['a flag', { endpoints: 'http://a:1' }, {}],
    ['a variable', {}, { ETCDOC_ENDPOINTS: 'http://a:1' }],
    ['a variable of etcdctl', {}, { ETCDCTL_ENDPOINTS: 'http://a:1' }],
  ])('is skipped with endpoints from %s', async (_, flags, env) => {
    const { endpoints, origin, metricsUrls, tls, certificateFiles } = await plan(flags, env, '/no/such/host');
    expect({ endpoints, origin, metricsUrls, certificateFiles }).toEqual({
      endpoints: ['http://a:1'],
      metricsUrls: [],
      certificateFiles: [],
    });
    expect(tls).toEqual({ insecureSkipVerify: false });
    // Explicitly configured certificate files are monitored for expiry, like discovered ones.
    const files = { cacert: toPath('ca.crt'), cert: toPath('my.crt'), key: toPath('my.key') };
    expect((await plan({ ...flags, ...files }, env, '/no/such/host')).certificateFiles).toEqual([
      { what: 'CA', path: files.cacert },
      { what: 'client certificate', path: files.cert },
    ]);
    expect((await plan({ discoverySrv: 'example.org' }, {}, '/no/such/host')).srv).toBeDefined();
  });

  test('the variables that `etcdoc env` exports hide neither the distribution nor the metrics', async () => {
    const exported = { ETCDCTL_ENDPOINTS: 'https://10.0.0.12:2379', ETCDCTL_CERT: `${pki}/healthcheck-client.crt` };
    const key = { ETCDCTL_KEY: `${pki}/healthcheck-client.key` };
    expect(await plan({}, { ...exported, ...key })).toMatchObject({
      endpoints: ['https://10.0.0.12:2379'],
      origin: 'ETCDCTL_ENDPOINTS',
      distribution: 'kubeadm',
      metricsUrls: ['http://127.0.0.1:2381/metrics'],
    });
    const other = { ...exported, ETCDCTL_CERT: toPath('my.crt'), ETCDCTL_KEY: toPath('my.key') };
    expect(await plan({}, other)).toMatchObject({ distribution: undefined, origin: undefined, metricsUrls: [] });
  });

  test('finds the exported cluster when two share a certificate', async () => {
    const events = join(directory, 'kubespray');
    await writeHost(events, hosts.find(({ tree }) => tree === 'kubespray') ?? expect.fail('no row kubespray'));
    const cert = join(events, 'etc/ssl/etcd/ssl/admin-node1.pem');
    const pair = { ETCDCTL_CERT: cert, ETCDCTL_KEY: cert.replace('.pem', '-key.pem') };
    const planFor = (port: number) => plan({}, { ETCDCTL_ENDPOINTS: `https://10.0.0.51:${port}`, ...pair }, events);
    expect(await planFor(2383)).toMatchObject({ distribution: 'kubespray-events', metricsUrls: [] });
    expect(await planFor(2379)).toMatchObject({ distribution: 'kubespray' });
    // The data directory is resolved later, from the endpoints.
    expect((await planFor(2379)).dataDir).toBeUndefined();
  });

  test('selects between two etcd instances by data directory', async () => {
    const two = join(directory, 'kubespray-named');
    await writeHost(two, hosts.find(({ tree }) => tree === 'kubespray') ?? expect.fail('no row kubespray'));
    const [events, unknown] = ['var/lib/etcd-events', 'srv/etcd'].map((path) => join(two, path));
    for (const path of [events, unknown]) mkdirSync(path ?? '', { recursive: true });
    expect(await plan({ dataDir: events }, {}, two)).toMatchObject({
      endpoints: ['https://127.0.0.1:2383'],
      distribution: 'kubespray-events',
    });
    expect(await plan({ dataDir: unknown }, {}, two)).toMatchObject({ endpoints: ['https://127.0.0.1:2379'] });
  });

  test('an explicit key pair or CA replaces only its discovered counterpart', async () => {
    const pair = await plan({ cert: toPath('my.crt') }, { ETCDCTL_KEY: toPath('my.key') });
    expect(pair).toMatchObject({
      endpoints: ['https://127.0.0.1:2379'],
      tls: { ca: `${pki}/ca.crt`, cert: toPath('my.crt'), key: toPath('my.key') },
    });
    expect(pair.certificateFiles?.slice(0, 3)).toEqual([
      { what: 'CA', path: `${pki}/ca.crt` },
      { what: 'client certificate', path: toPath('my.crt') },
      { what: 'client certificate', path: `${pki}/healthcheck-client.crt` },
    ]);
    expect((await plan({ cacert: toPath('ca.crt') })).tls).toMatchObject({
      ca: toPath('ca.crt'),
      cert: `${pki}/healthcheck-client.crt`,
    });
    expect((await plan({ metricsUrls: 'http://m:1' })).metricsUrls).toEqual(['http://m:1/metrics']);
  });

  test('printed commands use absolute paths, host paths for discovered files, and no password', async () => {
    const found = '/etc/kubernetes/pki/etcd';
    expect((await plan({})).connection).toMatchObject({
      ca: `${found}/ca.crt`,
      cert: `${found}/healthcheck-client.crt`,
      key: `${found}/healthcheck-client.key`,
    });
    const here = relative(process.cwd(), toPath('ca.crt'));
    const { connection } = await plan({ cacert: here, user: 'root:secret' });
    expect(connection).toMatchObject({ ca: toPath('ca.crt'), user: 'root' });
    expect(JSON.stringify(connection)).not.toContain('secret');
  });

  test('passes flags on to `etcdoc env`, except the password', async () => {
    const file = relative(process.cwd(), toPath('ca.crt'));
    const flags = { endpoints: 'a:1/?secret,b:2', cacert: file, user: 'root:secret', password: 'secret' };
    const { connection } = await plan({ ...flags, insecureSkipTlsVerify: true, hostRoot: undefined });
    expect(connection.envFlags).toBe(
      `--endpoints https://a:1,https://b:2 --cacert ${toPath('ca.crt')} --insecure-skip-tls-verify --user root`,
    );
    expect((await plan({ hostRoot: undefined }, { ETCDOC_ENDPOINTS: 'a:1' })).connection.envFlags).toBe('');
  });

  test.each<[Record<string, string>, FlagValues<ConnectionKey>, number]>([
    [{ ETCDCTL_ENDPOINTS: 'a:1,b:1' }, {}, 2],
    [{ ETCDCTL_ENDPOINTS: 'a:1,b:1', ETCDCTL_USER: 'root' }, {}, 2],
    [{ ETCDCTL_ENDPOINTS: 'a:1,b:1', ETCDOC_USER: 'root' }, {}, 0],
    [{ ETCDCTL_ENDPOINTS: 'a:1,b:1', ETCDCTL_COMMAND_TIMEOUT: '3s' }, {}, 0],
    [{ ETCDCTL_ENDPOINTS: 'a:1,b:1' }, { endpoints: 'a:1' }, 0],
    [{}, {}, 0],
  ])('with env %j and flags %j, counts %i endpoints exported for etcdctl', async (env, flags, endpoints) => {
    expect((await plan(flags, env)).connection.exportedEndpoints).toBe(endpoints);
  });

  test.each([
    [{ ETCDCTL_USER: 'root:secret' }, undefined],
    [{ ETCDCTL_USER: 'root', ETCDCTL_PASSWORD: 'secret' }, undefined],
    [{ ETCDCTL_USER: 'root' }, 'root'],
    [{ ETCDOC_USER: 'root:secret' }, 'root'],
  ])('printed commands omit what etcdctl reads from the environment: with %j the user is %s', async (env, user) => {
    expect((await plan({}, env)).connection.user).toBe(user);
  });

  test('falls back to the default endpoint and the metrics page that needs no certificate', async () => {
    expect(await plan({}, {}, empty)).toMatchObject({
      endpoints: ['http://127.0.0.1:2379'],
      origin: expect.stringMatching(
        /^the default, because discovery found no etcd: run etcdoc on a control-plane node/,
      ),
      metricsUrls: ['http://127.0.0.1:2381/metrics'],
      certificateFiles: [],
    });
  });
});

describe('an RKE2 server', () => {
  const listener = '0: 0100007F:094B 00000000:0000 0A 0:0 0:0 0 0 0 1\n';

  async function discoverWith(name: string, files: Readonly<Record<string, string>>) {
    const hostRoot = toPath(name);
    await writeHost(hostRoot, hosts.find(({ tree }) => tree === 'rke2') ?? expect.fail('no rke2 row'));
    rmSync(join(hostRoot, 'var/lib/rancher/rke2/server/db'), { recursive: true });
    const all = { 'var/lib/rancher/rke2/server/token': '', 'proc/self/net/tcp': 'header\n', ...files };
    for (const [path, text] of Object.entries(all)) writeHostFile(join(hostRoot, path), text);
    return discoverIfNeeded(readSettings(connectionKeys, { hostRoot }, {}, undefined));
  }
  const disabled = { 'etc/rancher/rke2/config.yaml': 'disable-etcd: true\n' };

  test('with disable-etcd connects through its proxy, with TLS', async () => {
    expect(await discoverWith('proxy', { ...disabled, 'proc/self/net/tcp': `header\n${listener}` })).toMatchObject({
      found: {
        endpoints: ['https://127.0.0.1:2379'],
        metricsUrls: [],
        tls: { cert: expect.stringMatching(/client\.crt$/) },
      },
      distribution: undefined,
    });
  });

  test('with disable-etcd and no proxy gives one error instead of an outage', async () => {
    expect((await discoverWith('no-proxy', disabled))?.noEtcdError).toMatch(/^this RKE2 server has disable-etcd set/);
  });

  test('with disable-etcd and no server to join uses SQLite', async () => {
    const files = { ...disabled, 'var/lib/rancher/rke2/server/db/state.db': '' };
    expect((await discoverWith('sqlite', files))?.noEtcdError).toMatch(/^RKE2 uses SQLite/);
  });

  test('that has lost its data still counts as a member', async () => {
    expect(await discoverWith('wiped', {})).toMatchObject({ found: undefined, noEtcdError: undefined });
  });

  test('has its name and peer URL in its config, even without the initial settings', async () => {
    const config = 'name: cp-2\nlisten-peer-urls: https://127.0.0.1:2380,https://192.0.2.2:2380\n';
    const discovered = await discoverWith('restarted', { 'var/lib/rancher/rke2/server/db/etcd/config': config });
    expect(planConnection({}, discovered).member).toEqual({ name: 'cp-2', peerUrl: 'https://192.0.2.2:2380' });
  });
});
