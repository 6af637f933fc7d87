import dns from 'node:dns/promises';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, onTestFinished, test, vi } from 'vitest';
import { type NameAnswer, startNameServer } from '../../lab/fakes/name-server.ts';
import { onBun } from '../../lab/runtime.ts';
import { createDnsLookup, resolveHostName } from '../../src/system/host-addresses.ts';
import { skipUnless } from '../skips.ts';

const system = vi
  .spyOn(dns, 'lookup')
  .mockImplementation(async () => Promise.reject(Object.assign(new Error('none'), { code: 'ENOTFOUND' })));
syncBuiltinESMExports();
afterAll(() => {
  system.mockRestore();
  syncBuiltinESMExports();
});

async function openSources(names: Readonly<Record<string, NameAnswer>>, hosts = '', resolv = '') {
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-names-'));
  const server = await startNameServer(names);
  onTestFinished(async () => {
    rmSync(directory, { recursive: true, force: true });
    await server.close();
    system.mockClear();
  });
  const [hostsFile, resolvFile] = [join(directory, 'hosts'), join(directory, 'resolv.conf')];
  writeFileSync(hostsFile, hosts);
  writeFileSync(resolvFile, resolv);
  return { sources: { hostsFile, resolvFile, servers: [server.address] }, server };
}

const minute = 60_000;

test('stalled lookups do not delay other names or fall back to the system resolver', async () => {
  const { sources, server } = await openSources({ 'a.lab': 'never', 'b.lab': 'never', 'c.lab': ['10.0.0.3'] });
  const silent = ['a.lab', 'b.lab'].map((name) => resolveHostName(name, 1000, sources));
  const ended = Promise.allSettled(silent);
  expect(await resolveHostName('localhost', minute, sources)).toContainEqual({ address: '127.0.0.1', family: 4 });
  expect(await resolveHostName('c.lab', minute, sources)).toEqual([{ address: '10.0.0.3', family: 4 }]);
  expect((await ended).map((one) => one.status === 'rejected' && one.reason.code)).toEqual(['ETIMEOUT', 'ETIMEOUT']);
  expect(server.queriedNames).toContain('a.lab');
  expect(system).not.toHaveBeenCalled();
});

test('the hosts file takes precedence over name servers', async () => {
  const hosts = '# 10.0.0.8 cp-1\n10.0.0.1\tcp-1.lab CP-1 # the first\n\nfd00::1 cp-1\n10.0.0.9 localhost\n';
  const { sources, server } = await openSources({ 'cp-1': 'never' }, hosts);
  const both = [
    { address: '10.0.0.1', family: 4 },
    { address: 'fd00::1', family: 6 },
  ];
  expect(await resolveHostName('cp-1', minute, sources)).toEqual(both);
  expect(await resolveHostName('localhost', minute, sources)).toEqual([{ address: '10.0.0.9', family: 4 }]);
  expect(await resolveHostName('fd00::7', minute, sources)).toEqual([{ address: 'fd00::7', family: 6 }]);
  expect(server.queriedNames).toEqual([]);
});

test.each([
  ['search one.lab two.lab', 'etcd-0.etcd', ['etcd-0.etcd', 'etcd-0.etcd.one.lab', 'etcd-0.etcd.two.lab']],
  ['search one.lab two.lab\noptions ndots:5 timeout:1', 'etcd-0.etcd', ['etcd-0.etcd.one.lab', 'etcd-0.etcd.two.lab']],
  ['search one.lab two.lab', 'two', ['two.one.lab', 'two.two.lab', 'two']],
  ['search one.lab two.lab', 'etcd-0.etcd.', ['etcd-0.etcd']],
])('with %j, the name %s is queried as %j', async (resolv, name, names) => {
  const { sources, server } = await openSources({ 'etcd-0.etcd.two.lab': ['10.0.0.2'] }, '', resolv);
  await resolveHostName(name, minute, sources).catch(() => undefined);
  expect([...new Set(server.queriedNames)]).toEqual(names);
});

test(
  'for a name that no server knows the system is asked, once',
  skipUnless(!onBun, "Bun's built-in modules cannot be mocked"),
  async () => {
    const { sources } = await openSources({});
    system.mockResolvedValueOnce([{ address: '10.0.0.7', family: 4 }] as never);
    const found = await Promise.all([1, 2, 3].map(() => resolveHostName('printer', minute, sources)));
    expect(found.flat()).toEqual(Array.from({ length: 3 }, () => ({ address: '10.0.0.7', family: 4 })));
    expect(system).toHaveBeenCalledTimes(1);
    await expect(resolveHostName('nobody', minute, sources)).rejects.toMatchObject({ code: 'ENOTFOUND' });
  },
);

test('resolves the local host name even when no name server responds', async () => {
  const own = hostname().toLowerCase();
  const { sources } = await openSources({ [own]: 'never' });
  expect((await resolveHostName(hostname(), 300, sources)).length).toBeGreaterThan(0);
});

test('a socket gets one or all addresses of the requested family', async () => {
  const { sources } = await openSources({}, '10.0.0.1 a\nfd00::1 a\n');
  const ask = (options: Parameters<ReturnType<typeof createDnsLookup>>[1]) =>
    new Promise((resolve) =>
      createDnsLookup(minute, sources)('a', options, (error, found, family) => resolve(error?.code ?? [found, family])),
    );
  expect(await ask({})).toEqual(['10.0.0.1', 4]);
  expect(await ask({ family: 6 })).toEqual(['fd00::1', 6]);
  expect(await ask({ all: true, family: 6 })).toEqual([[{ address: 'fd00::1', family: 6 }], undefined]);
});
