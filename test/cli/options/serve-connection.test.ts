import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test, vi } from 'vitest';
import { readDaemonConfig, type ServeFlags } from '../../../src/cli/options/daemon-configuration.ts';
import { diffConfigs } from '../../../src/daemon/configuration.ts';

const directory = mkdtempSync(join(tmpdir(), 'etcdoc-serve-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));
const [token, other] = ['token', 'other'].map((name) => join(directory, name)) as [string, string];
for (const path of [token, other]) writeFileSync(path, 'secret');

const planDaemons = async (flags: Partial<ServeFlags>) => {
  const { plan } = await readDaemonConfig({ endpoints: '127.0.0.1:1', ...flags } as ServeFlags);
  return plan.daemons;
};

test("queries peer daemons at the local daemon's port, and never with its token", async () => {
  expect(await planDaemons({})).toEqual({ port: 8080 });
  expect(await planDaemons({ listen: '0.0.0.0:9443', tokenFile: token })).toEqual({ port: 9443 });
  expect(await planDaemons({ listen: ':9443', tokenFile: token, daemonPort: '9000', daemonTokenFile: other })).toEqual({
    port: 9000,
    tokenFile: other,
    tokenFrom: '--daemon-token-file',
  });
  expect(await planDaemons({ listen: ':9443', daemonPort: '8080' })).toEqual({ port: 8080 });
  const secured = { tlsCertFile: other, tlsKeyFile: other, tokenFile: token };
  expect(await planDaemons(secured)).toEqual({ port: 8080 });
  expect(await planDaemons({ ...secured, daemonCacert: other })).toEqual({
    port: 8080,
    ca: other,
    caFrom: '--daemon-cacert',
  });
  expect(await planDaemons({ daemonPort: '0' })).toBeUndefined();
});

test("commands in alerts include the user, since they run outside the daemon's environment", async () => {
  vi.stubEnv('ETCDCTL_USER', 'root:secret');
  const { plan } = await readDaemonConfig({ endpoints: '127.0.0.1:1' } as ServeFlags).finally(() => vi.unstubAllEnvs());
  expect(plan.connection.user).toBe('root');
});

/** Starts on a host whose only etcd is named in Debian's settings file. */
async function startOnDebian() {
  const hostRoot = mkdtempSync(join(directory, 'host-'));
  const [config, etcdFile] = [join(hostRoot, 'config.yaml'), join(hostRoot, 'etc/default/etcd')];
  mkdirSync(join(hostRoot, 'etc/default'), { recursive: true });
  writeFileSync(etcdFile, 'ETCD_LISTEN_CLIENT_URLS=http://127.0.0.1:1\n');
  writeFileSync(config, '');
  const started = await readDaemonConfig({ hostRoot, config } as ServeFlags);
  expect(started.plan.endpoints).toEqual(['http://127.0.0.1:1']);
  const edit = async (content: object) => {
    writeFileSync(config, JSON.stringify(content));
    return diffConfigs(started, await started.reload());
  };
  return { edit, hideEtcd: () => rmSync(etcdFile) };
}

test('a reload discovers etcd again only for a connection setting, and never falls back to the default', async () => {
  const { edit, hideEtcd } = await startOnDebian();
  expect((await edit({ etcd: { dial_timeout: '9s' } })).applied).toEqual(['connection']);
  hideEtcd();
  expect((await edit({ serve: { repeat: '9m' } })).applied).toEqual(['repeat']);
  await expect(edit({ etcd: { dial_timeout: '9s' } })).rejects.toThrow('discovery found no etcd');
});

test('a setting that needs a restart does not change how peers are queried', async () => {
  const { edit } = await startOnDebian();
  const { applied, deferred } = await edit({ serve: { listen: '127.0.0.1:9', token_file: token } });
  expect([applied, deferred.length]).toEqual([[], 2]);
});

test("finds the data of Debian's package below the configured directory, unless that has data itself", async () => {
  const dataDir = mkdtempSync(join(directory, 'etcd-'));
  const find = async () => (await readDaemonConfig({ endpoints: '127.0.0.1:1', dataDir } as ServeFlags)).plan.dataDir;
  mkdirSync(join(dataDir, 'default/member'), { recursive: true });
  expect(await find()).toBe(join(dataDir, 'default'));
  mkdirSync(join(dataDir, 'member'));
  expect(await find()).toBe(dataDir);
});
