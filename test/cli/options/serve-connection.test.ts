import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test, vi } from 'vitest';
import { readDaemonConfig, type ServeFlags } from '../../../src/cli/options/daemon-configuration.ts';

const directory = mkdtempSync(join(tmpdir(), 'etcdoc-serve-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));
const [token, other] = ['token', 'other'].map((name) => join(directory, name)) as [string, string];
for (const path of [token, other]) writeFileSync(path, 'secret');

const planDaemons = async (flags: Partial<ServeFlags>) => {
  const { plan } = await readDaemonConfig({ endpoints: '127.0.0.1:1', ...flags } as ServeFlags);
  return plan.daemons;
};

test("queries peer daemons with the local daemon's settings unless flags override them", async () => {
  expect(await planDaemons({})).toEqual({ port: 8080 });
  expect(await planDaemons({ listen: '0.0.0.0:9443', tokenFile: token })).toEqual({ port: 9443, tokenFile: token });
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
    tokenFile: token,
  });
  expect(await planDaemons({ daemonPort: '0' })).toBeUndefined();
});

test("commands in alerts include the user, since they run outside the daemon's environment", async () => {
  vi.stubEnv('ETCDCTL_USER', 'root:secret');
  const { plan } = await readDaemonConfig({ endpoints: '127.0.0.1:1' } as ServeFlags).finally(() => vi.unstubAllEnvs());
  expect(plan.connection.user).toBe('root');
});
