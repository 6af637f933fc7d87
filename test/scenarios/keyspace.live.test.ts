import { describe, expect, test } from 'vitest';
import type { LabCluster } from '../../lab/cluster/lab-cluster.ts';
import { runProgram } from '../../lab/program/program.ts';
import { selectClusters, setUpLab } from './lab.ts';

const lab = setUpLab();

type Key = string | Uint8Array;
/** Returns keys with a numeric suffix, starting at `first`. */
const makeNumberedKeys = (prefix: string, count: number, first = 0): Key[] =>
  Array.from({ length: count }, (_, at) => `${prefix}${first + at}`);
const makeBinaryKey = (...bytes: readonly number[]): Key => Uint8Array.from(bytes);

/** The keys to write, by the resource that they must be counted under. */
const written: Readonly<Record<string, readonly Key[]>> = {
  pods: [
    ...makeNumberedKeys('/registry/pods/shop/web-', 300),
    ...makeNumberedKeys('/registry/pods/kube-system/dns-', 60),
  ],
  nodes: makeNumberedKeys('/registry/minions/w-', 7),
  namespaces: ['/registry/namespaces/shop', '/registry/namespaces/kube-system', '/registry/namespaces/empty'],
  services: makeNumberedKeys('/registry/services/specs/shop/s-', 11),
  endpoints: makeNumberedKeys('/registry/services/endpoints/shop/s-', 12),
  // These sort after the last known resource, and between known resources.
  zebras: makeNumberedKeys('/registry/zebras/shop/z-', 5),
  'certificates.cert-manager.io': makeNumberedKeys('/registry/cert-manager.io/certificates/shop/tls-', 13),
  'issuers.cert-manager.io': makeNumberedKeys('/registry/cert-manager.io/issuers/shop/i-', 2),
  '/service/postgres/': makeNumberedKeys('/service/postgres/member-', 9),
  '/service/redis/': ['/service/redis/leader'],
  'config/': makeNumberedKeys('config/part-', 4),
  config: ['config'],
  'config*': makeNumberedKeys('config', 6),
  'configuration*': makeNumberedKeys('configuration-', 3),
  'user*': [...makeNumberedKeys('user:', 25), ...makeNumberedKeys('user.name.', 4), 'user-x', 'user#7'],
  'users/': makeNumberedKeys('users/', 8),
  compact_rev_key: ['compact_rev_key'],
  '(binary keys)': [
    makeBinaryKey(0),
    makeBinaryKey(0, 1, 2),
    makeBinaryKey(1, 47, 3),
    makeBinaryKey(200, 47),
    makeBinaryKey(255),
    makeBinaryKey(255, 255, 1),
  ],
};

/** Value sizes vary and are unordered. */
const makeValue = (at: number): Uint8Array => new Uint8Array(50 + ((at * 7919) % 1000)).fill(120);

describe.each(selectClusters([{ version: '3.4' }, { version: '3.5' }]))(
  'diagnose keyspace on etcd $version',
  (options) => {
    test('classifies every key correctly', async () => {
      const cluster = await lab.cluster(options);
      const all = Object.entries(written).flatMap(([resource, keys]) => keys.map((key) => ({ resource, key })));
      const bytes = new Map<string, number>();
      const puts = all.map(({ resource, key }, at) => {
        const value = makeValue(at);
        bytes.set(resource, (bytes.get(resource) ?? 0) + Buffer.from(key).length + value.length);
        return [key, value] as const;
      });
      for (let from = 0; from < puts.length; from += 128)
        await cluster.members[0]?.api.putAll(puts.slice(from, from + 128));

      const { keys, resources } = await runKeyspace(cluster);
      const counts = Object.fromEntries(resources.map(({ resource, count }) => [resource, count]));
      expect(counts).toEqual(Object.fromEntries(Object.entries(written).map(([name, { length }]) => [name, length])));
      expect(keys).toBe(all.length);
      expect(resources.find(({ resource }) => resource === 'pods')?.namespaces).toEqual([
        { namespace: 'shop', count: 300 },
        { namespace: 'kube-system', count: 60 },
      ]);
      const off = resources.filter(
        ({ resource, size }) =>
          size === undefined || Math.abs(size.bytes - (bytes.get(resource) ?? 0)) > size.error + 0.5,
      );
      expect(off).toEqual([]);
    });

    test('finds a few large Secrets among many small ones', async () => {
      const cluster = await lab.cluster(options);
      const { api } = cluster.members[0] ?? expect.fail('the cluster has a member');
      const teams = makeNumberedKeys('team-', 4);
      // The Helm releases share a prefix and sort directly behind small Secrets, so no sampling point reaches them.
      const secrets = teams.flatMap((team) => [
        ...makeNumberedKeys(`/registry/secrets/${team}/s-`, 20).map((key) => [key, 'x'.repeat(900)] as const),
        ...makeNumberedKeys(`/registry/secrets/${team}/sh.helm.release.v1.app.v`, 10).map(
          (key) => [key, 'x'.repeat(21_000)] as const,
        ),
      ]);
      // These values are adjacent, and together too large for one response.
      const bundles = makeNumberedKeys('/registry/secrets/team-2/ssl-bundle-', 6).map(
        (key) => [key, 'x'.repeat(1_000_000)] as const,
      );
      await api.putAll(teams.map((team) => [`/registry/namespaces/${team}`, 'x']));
      await api.putAll(makeNumberedKeys('/registry/configmaps/team-0/c-', 100).map((key) => [key, 'x'.repeat(8000)]));
      await api.putAll(secrets);
      for (const bundle of bundles) await api.putAll([bundle]);

      const { largestResource, resources } = await runKeyspace(cluster);
      const bytes = [...secrets, ...bundles].flat().join('').length;
      expect(resources.find(({ resource }) => resource === 'secrets')?.size).toMatchObject({ bytes, error: 0 });
      expect(largestResource).toBe('secrets');
    });
  },
);

type Keyspace = {
  readonly keys: number;
  readonly largestResource: string | null;
  readonly resources: readonly {
    readonly resource: string;
    readonly count: number;
    readonly size?: { readonly bytes: number; readonly error: number };
    readonly namespaces: readonly { readonly namespace: string; readonly count: number }[];
  }[];
};

async function runKeyspace({ endpoints }: LabCluster): Promise<Keyspace> {
  const args = ['diagnose', 'keyspace', '--endpoints', endpoints[0] ?? '', '--window', '0.5', '-o', 'json'];
  const { stdout, stderr } = await runProgram(args);
  expect(stderr).toBe('');
  const [{ data, summary }] = JSON.parse(stdout).results;
  return data ?? expect.fail(summary);
}
