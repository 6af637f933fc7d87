import { isSecretKey } from '../../collector/etcd-files/keys.ts';
import type { Connection } from '../../collector/transport/connection.ts';
import { createEtcdClient } from '../../collector/transport/grpc/etcd-client.ts';
import { createClientContext } from '../../collector/transport/member-clients.ts';
import type { KeyspaceSample } from '../../model/sample/auto-diagnostics.ts';
import { toDisposable } from '../../system/disposable.ts';
import { shorten } from '../../text/shorten.ts';
import { sumBy } from '../../util/math.ts';
import { type FetchKeys, findKeyGroups, type KeyGroup, mergeKeyGroups } from '../keyspace/find-groups.ts';
import { sampleGroup } from '../keyspace/sample-group.ts';

type KeyspaceEstimate = Omit<KeyspaceSample, 'inUseBytes'>;
type SizedGroup = KeyGroup & { readonly bytes: number };

/** Requests are sequential. The first one that fails or is slow ends the run. */
const limits = { requests: 600, bytes: 24 * 2 ** 20, totalMs: 4000, requestMs: 1000 };
const maxGroups = { listed: 200, probed: 60, measured: 3 };

export async function sampleMember(endpoint: string, connection: Connection, signal: AbortSignal) {
  using client = toDisposable(createEtcdClient(endpoint, createClientContext(connection)));
  return await sampleKeyspace((range) => client.keys(range, limits.requestMs, signal));
}

/** Estimates each resource from one object, then measures the largest more closely. Secrets are only counted. */
export async function sampleKeyspace(unlimited: FetchKeys): Promise<KeyspaceEstimate | undefined> {
  const fetchKeys = limitRequests(unlimited);
  const listed: KeyGroup[] = [];
  for await (const group of findKeyGroups(fetchKeys)) if (listed.push(group) >= maxGroups.listed) break;
  const groups = mergeKeyGroups(listed).toSorted((a, b) => b.count - a.count);
  const secrets = groups.filter(({ ranges }) => ranges.some(({ key }) => isSecretKey(key)));

  const probed: SizedGroup[] = [];
  for (const group of groups.filter((other) => !secrets.includes(other)).slice(0, maxGroups.probed)) {
    const [range] = group.ranges;
    const [first] = range ? (await fetchKeys({ ...range, limit: 1, want: 'values' })).keys : [];
    if (first) probed.push({ ...group, bytes: (first.key.length + first.valueBytes) * group.count });
  }

  const measured: SizedGroup[] = [];
  for (const group of probed.sort(bySize).slice(0, maxGroups.measured)) {
    const points = group.bytes / group.count > 100_000 ? 4 : 16;
    const size = await sampleGroup(fetchKeys, group, [], points).catch(() => undefined);
    if (size === undefined) break;
    measured.push({ ...group, bytes: size.bytes });
  }
  const [largest] = measured.toSorted(bySize);
  if (largest === undefined) return undefined;
  const totalBytes = sumBy([...measured, ...probed.slice(measured.length)], ({ bytes }) => bytes);
  return {
    resource: shorten(largest.resource),
    keys: largest.count,
    bytes: Math.round(largest.bytes),
    totalBytes: listed.length < maxGroups.listed ? Math.round(totalBytes) : undefined,
    secrets: sumBy(secrets, ({ count }) => count),
  };
}

const bySize = (a: SizedGroup, b: SizedGroup) => b.bytes - a.bytes;

function limitRequests(fetchKeys: FetchKeys): FetchKeys {
  const deadline = performance.now() + limits.totalMs;
  let requests = 0;
  let bytes = 0;
  return async (range) => {
    requests += 1;
    if (requests > limits.requests || bytes > limits.bytes || performance.now() > deadline)
      throw new Error('the keyspace sample reached its limit');
    const response = await fetchKeys(range);
    for (const { key, valueBytes } of response.keys) bytes += key.length + valueBytes;
    return response;
  };
}
