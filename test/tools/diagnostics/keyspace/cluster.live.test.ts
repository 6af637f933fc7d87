import { execFileSync } from 'node:child_process';
import { crc32 } from 'node:zlib';
import { afterEach, describe, expect, test } from 'vitest';
import { startCluster } from '../../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../../lab/cluster/lab-cluster.ts';
import { runProgram } from '../../../../lab/program/program.ts';
import { resolveEtcdBinary } from '../../../../lab/servers/binaries.ts';

let cluster: LabCluster | undefined;
afterEach(() => cluster?.stop());

/** The test data: each resource with its number of namespaces and objects. */
const load = [
  { resource: 'pods', namespaces: 40, objects: 2000 },
  { resource: 'events', namespaces: 9, objects: 10_000 },
  { resource: 'leases', namespaces: 1, objects: 5000 },
  { resource: 'configmaps', namespaces: 2, objects: 12_500 },
] as const;

/** Object sizes differ between namespaces and are unordered. */
function* generateObjects(share: number) {
  for (const { resource, namespaces, objects: count } of load)
    for (let namespace = 0; namespace < namespaces; namespace += 1)
      for (let at = 0; at < count * share; at += 1) {
        const key = `/registry/${resource}/team-${namespace}/o-${at}`;
        yield { resource, key, value: 'x'.repeat(100 + namespace * 5 + (crc32(key) % 300)) };
      }
}

describe.each([
  // The diagnostic reads up to 50,000 keys, and samples beyond that.
  ['3.4', 20_000],
  ['3.5', 100_000],
] as const)('diagnose keyspace on etcd %s with %i keys', (version, totalKeys) => {
  test('counts the keys as etcdctl does, and estimates their bytes', async () => {
    cluster = await startCluster({ version, quotaBytes: 2 * 2 ** 30 });
    const [member] = cluster.members;
    if (member === undefined) throw new Error('a cluster of one');
    const sums = new Map<string, { count: number; bytes: number }>();
    const namespaces = Array.from({ length: 40 }, (_, at) => [`/registry/namespaces/team-${at}`, 'ns'] as const);
    await member.api.putAll(namespaces);
    let puts: (readonly [string, string])[] = [];
    for (const { resource, key, value } of generateObjects(totalKeys / 200_000)) {
      const sum = sums.get(resource) ?? { count: 0, bytes: 0 };
      sums.set(resource, { count: sum.count + 1, bytes: sum.bytes + key.length + value.length });
      puts.push([key, value]);
      if (puts.length < 128) continue;
      await member.api.putAll(puts);
      puts = [];
    }
    if (puts.length > 0) await member.api.putAll(puts);

    const args = ['diagnose', 'keyspace', '--endpoints', member.clientUrl, '--window', '0.5', '-o', 'json'];
    const { stdout } = await runProgram(args);
    const [{ data, summary }] = JSON.parse(stdout).results;
    if (data === null) expect.fail(summary);

    const env = { ...process.env, ETCDCTL_API: '3', ETCDCTL_ENDPOINTS: member.clientUrl };
    const command = `${(await resolveEtcdBinary(version)).etcdctl} get "" --prefix --keys-only | grep -c .`;
    const counted = Number(execFileSync('sh', ['-c', command], { env, encoding: 'utf8' }));
    expect({ counted, keys: data.keys }).toEqual({ counted: totalKeys + 40, keys: totalKeys + 40 });
    for (const [resource, { count, bytes }] of sums) {
      const found = data.resources.find((one: { resource: string }) => one.resource === resource);
      expect(found.count, resource).toBe(count);
      expect(Math.abs(found.size.bytes - bytes), `${resource}: ${found.size.bytes} of ${bytes}`).toBeLessThanOrEqual(
        found.size.error,
      );
      expect(Math.abs(found.size.bytes - bytes), resource).toBeLessThan(bytes / 3);
    }
  });
});
