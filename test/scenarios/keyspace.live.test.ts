import { describe, expect, test } from 'vitest';
import { runProgram } from '../cli/program.ts';
import type { LabCluster } from '../lab/lab-cluster.ts';
import { selectClusters, setUpLab } from './lab.ts';

const lab = setUpLab();

type Key = string | Uint8Array;
/** Keys that end in a number, from `first` on. */
const numbered = (prefix: string, count: number, first = 0): Key[] =>
  Array.from({ length: count }, (_, at) => `${prefix}${first + at}`);
const binary = (...bytes: readonly number[]): Key => Uint8Array.from(bytes);

/** What is written, by the resource as which it has to be counted. */
const written: Readonly<Record<string, readonly Key[]>> = {
  pods: [...numbered('/registry/pods/shop/web-', 300), ...numbered('/registry/pods/kube-system/dns-', 60)],
  nodes: numbered('/registry/minions/w-', 7),
  namespaces: ['/registry/namespaces/shop', '/registry/namespaces/kube-system', '/registry/namespaces/empty'],
  services: numbered('/registry/services/specs/shop/s-', 11),
  endpoints: numbered('/registry/services/endpoints/shop/s-', 12),
  // Behind the last resource that is known, and in the middle of them.
  zebras: numbered('/registry/zebras/shop/z-', 5),
  'certificates.cert-manager.io': numbered('/registry/cert-manager.io/certificates/shop/tls-', 13),
  'issuers.cert-manager.io': numbered('/registry/cert-manager.io/issuers/shop/i-', 2),
  '/service/postgres/': numbered('/service/postgres/member-', 9),
  '/service/redis/': ['/service/redis/leader'],
  'config/': numbered('config/part-', 4),
  config: ['config'],
  'config*': numbered('config', 6),
  'configuration*': numbered('configuration-', 3),
  'user*': [...numbered('user:', 25), ...numbered('user.name.', 4), 'user-x', 'user#7'],
  'users/': numbered('users/', 8),
  compact_rev_key: ['compact_rev_key'],
  '(binary keys)': [binary(0), binary(0, 1, 2), binary(1, 47, 3), binary(200, 47), binary(255), binary(255, 255, 1)],
};

/** Values are of different sizes, in no order. */
const valueAt = (at: number): Uint8Array => new Uint8Array(50 + ((at * 7919) % 1000)).fill(120);

describe.each(selectClusters([{ version: '3.4' }, { version: '3.5' }]))(
  'diagnose keyspace on etcd $version',
  (options) => {
    test('classifies every key correctly', async () => {
      const cluster = await lab.cluster(options);
      const all = Object.entries(written).flatMap(([resource, keys]) => keys.map((key) => ({ resource, key })));
      const bytes = new Map<string, number>();
      const puts = all.map(({ resource, key }, at) => {
        const value = valueAt(at);
        bytes.set(resource, (bytes.get(resource) ?? 0) + Buffer.from(key).length + value.length);
        return [key, value] as const;
      });
      for (let from = 0; from < puts.length; from += 128)
        await cluster.members[0]?.api.putAll(puts.slice(from, from + 128));

      const { keys, resources } = await keyspaceOf(cluster);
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
      const teams = numbered('team-', 4);
      // The Helm releases share a prefix and sort directly behind small Secrets, so no sampling point reaches them.
      const secrets = teams.flatMap((team) => [
        ...numbered(`/registry/secrets/${team}/s-`, 20).map((key) => [key, 'x'.repeat(900)] as const),
        ...numbered(`/registry/secrets/${team}/sh.helm.release.v1.app.v`, 10).map(
          (key) => [key, 'x'.repeat(21_000)] as const,
        ),
      ]);
      // Adjacent, and together too large for one response.
      const bundles = numbered('/registry/secrets/team-2/ssl-bundle-', 6).map(
        (key) => [key, 'x'.repeat(1_000_000)] as const,
      );
      await api.putAll(teams.map((team) => [`/registry/namespaces/${team}`, 'x']));
      await api.putAll(numbered('/registry/configmaps/team-0/c-', 100).map((key) => [key, 'x'.repeat(8000)]));
      await api.putAll(secrets);
      for (const bundle of bundles) await api.putAll([bundle]);

      const { largestResource, resources } = await keyspaceOf(cluster);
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

async function keyspaceOf({ endpoints }: LabCluster): Promise<Keyspace> {
  const args = ['diagnose', 'keyspace', '--endpoints', endpoints[0] ?? '', '--window', '0.5', '-o', 'json'];
  const { stdout, stderr } = await runProgram(args);
  expect(stderr).toBe('');
  const [{ data, summary }] = JSON.parse(stdout).results;
  return data ?? expect.fail(summary);
}
