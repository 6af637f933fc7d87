import { type KeyspaceSample, minNamespaceShare, type TopNamespace } from '../../model/sample/auto-diagnostics.ts';
import { toDisposable } from '../../system/disposable.ts';
import { sumBy } from '../../util/math.ts';
import { shorten } from '../../util/shorten.ts';
import { isSecretKey } from '../files/keys.ts';
import type { Connection } from '../transport/connection.ts';
import { createEtcdClient } from '../transport/grpc/etcd-client.ts';
import { getNextKey, toPrefixRange } from '../transport/grpc/key-ranges.ts';
import { createClientContext } from '../transport/member-clients.ts';
import { countByNamespace, listNamespaces, type NamespaceCounts } from './count-namespaces.ts';
import { type FetchKeys, findKeyGroups, type KeyGroup, mergeKeyGroups, otherGroups } from './find-groups.ts';
import { pickSpread, requestLimitBytes, sampleGroup } from './sample-group.ts';

type SizedGroup = KeyGroup & { readonly bytes: number; readonly namespace?: TopNamespace | undefined };

/** Requests are sequential. The first one that fails or is slow ends the run. */
const limits = { requests: 3000, bytes: 24 * 2 ** 20, totalMs: 9000, requestMs: 3000 };
const maxMeasuredGroups = 3;
/** A resource is ignored if it cannot reach this share of the database, or of the largest resource. */
const minShare = 0.05;
/** Fewer objects of this size are read. */
const largeObjectBytes = 50_000;

export async function sampleMember(endpoint: string, connection: Connection, inUseBytes: number, signal: AbortSignal) {
  using client = toDisposable(createEtcdClient(endpoint, createClientContext(connection)));
  return await sampleKeyspace((range) => client.keys(range, limits.requestMs, signal), inUseBytes);
}

/** Estimates each resource from one object, then measures the largest more closely. Secrets are only counted. */
export async function sampleKeyspace(unlimited: FetchKeys, inUseBytes: number): Promise<KeyspaceSample | undefined> {
  const fetchKeys = limitRequests(unlimited);
  const listed: KeyGroup[] = [];
  for await (const group of findKeyGroups(fetchKeys)) listed.push(group);
  const groups = mergeKeyGroups(listed);
  const secrets = groups.filter(({ ranges }) => ranges.some(({ key }) => isSecretKey(key)));
  const canMatter = ({ count }: KeyGroup) => count * requestLimitBytes >= minShare * inUseBytes;
  // The remainder can contain Secrets.
  const readable = groups.filter((group) => group.resource !== otherGroups && !secrets.includes(group));
  const probed = (await probeGroups(fetchKeys, readable.filter(canMatter))).sort(bySize);

  // From here on, a failure only leaves the estimate rougher.
  const names = await listNamespaces(fetchKeys, groups).catch(() => []);
  const minBytes = minShare * (probed[0]?.bytes ?? 0);
  const sized: SizedGroup[] = [];
  for (const [rank, group] of probed.entries()) {
    const isMeasured = rank < maxMeasuredGroups && group.bytes >= minBytes;
    sized.push(isMeasured ? await measureGroup(fetchKeys, group, names).catch(() => group) : group);
  }
  const [largest] = sized.sort(bySize);
  if (largest === undefined) return undefined;
  const [mainSecrets] = secrets.filter(canMatter);
  const secretCounts = mainSecrets && (await findLargeNamespaces(fetchKeys, mainSecrets, names).catch(() => undefined));
  const isComplete = !groups.some((group) => group.resource === otherGroups && canMatter(group));
  return {
    resource: shorten(largest.resource),
    prefix: largest.prefix && shorten(largest.prefix),
    namespace: largest.namespace,
    keys: largest.count,
    bytes: Math.round(largest.bytes),
    totalBytes: isComplete ? Math.round(sumBy(sized, ({ bytes }) => bytes)) : undefined,
    secrets: sumBy(secrets, ({ count }) => count),
    secretsNamespace: secretCounts && toTopNamespace(secretCounts, mainSecrets),
    inUseBytes,
  };
}

const bySize = (a: SizedGroup, b: SizedGroup) => b.bytes - a.bytes;

/** Reads only the first key of each group, so that etcd does not count the group again. */
async function probeGroups(fetchKeys: FetchKeys, groups: readonly KeyGroup[]): Promise<SizedGroup[]> {
  const probed: SizedGroup[] = [];
  for (const group of groups) {
    const [range] = group.ranges;
    if (range === undefined) continue;
    const readFirst = async (end: Uint8Array) =>
      (await fetchKeys({ key: range.key, end, limit: 1, want: 'values' })).keys[0];
    // That key can be gone by now.
    const first = (await readFirst(getNextKey(range.key))) ?? (await readFirst(range.end));
    if (first) probed.push({ ...group, bytes: (first.key.length + first.valueBytes) * group.count });
  }
  return probed;
}

const findLargeNamespaces = (fetchKeys: FetchKeys, group: KeyGroup, names: readonly string[]) =>
  countByNamespace(fetchKeys, group, names, (keys, top) => keys <= top || keys < minNamespaceShare * group.count);

async function measureGroup(fetchKeys: FetchKeys, group: SizedGroup, names: readonly string[]): Promise<SizedGroup> {
  const counts = await findLargeNamespaces(fetchKeys, group, names);
  const found = counts.namespaces.map(({ namespace, count }) => ({
    ...toPrefixRange(`${group.prefix}${namespace}/`),
    count,
  }));
  const parts = pickSpread([...found, ...counts.uncounted]);
  const isLarge = group.bytes / group.count > largeObjectBytes;
  const ranges = (parts.length > 0 ? parts : group.ranges).slice(0, isLarge ? 1 : undefined);
  const size = await sampleGroup(fetchKeys, { ...group, ranges }, [], isLarge ? 4 : 16).catch(() => group);
  return { ...group, bytes: size.bytes, namespace: toTopNamespace(counts, group) };
}

/** Returns undefined for a resource without namespaces. */
function toTopNamespace({ namespaces: [top], uncounted }: NamespaceCounts, group: KeyGroup): TopNamespace | undefined {
  if (top && top.count >= minNamespaceShare * group.count) return { name: shorten(top.namespace), keys: top.count };
  return top || uncounted.length > 0 ? 'spread' : undefined;
}

function limitRequests(fetchKeys: FetchKeys): FetchKeys {
  const deadline = performance.now() + limits.totalMs;
  let requests = 0;
  let bytes = 0;
  return async (range) => {
    requests += 1;
    const isOverBytes = range.want === 'values' && bytes > limits.bytes;
    if (requests > limits.requests || isOverBytes || performance.now() > deadline)
      throw new Error('the keyspace sample reached its limit');
    const response = await fetchKeys(range);
    for (const { key, valueBytes } of response.keys) bytes += key.length + valueBytes;
    return response;
  };
}
