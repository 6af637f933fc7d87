import { maskKey } from '../../text/key-mask.ts';
import { sumBy } from '../../util/math.ts';
import { binaryKeysLabel, parseKeyScope } from '../files/keys.ts';
import { decodeUtf8 } from '../files/protobuf-fields.ts';
import type { EtcdClient } from '../transport/grpc/etcd-client.ts';
import {
  getNextKey,
  getPrefixEnd,
  isSameRangeEnd,
  toKeyBytes,
  toPrefixRange,
  unboundedKey,
} from '../transport/grpc/key-ranges.ts';
import type { KeyRange } from '../transport/grpc/rpcs.ts';

/** A Kubernetes resource, or other keys with a common prefix. */
export type KeyGroup = {
  readonly resource: string;
  /** The part of the key before the namespace. Undefined for non-Kubernetes keys. */
  readonly prefix?: string | undefined;
  readonly count: number;
  /** These ranges contain no keys of other groups. */
  readonly ranges: readonly KeyRange[];
};

export type FetchKeys = (range: Parameters<EtcdClient['keys']>[0]) => ReturnType<EtcdClient['keys']>;

/** More groups indicate unstructured keys. The remainder is counted as one group, named `otherGroups`. */
const maxGroups = { kubernetes: 2000, other: 400 };
export const otherGroups = '(others)';
const registryKeyPrefix = '/registry/';
/**
 * The built-in resources as they appear in keys. The list is only an optimization, and unlisted resources are found
 * too: a range that ends at the next known name is faster to count than an open-ended one.
 */
const knownResources = `
  apiextensions.k8s.io apiregistration.k8s.io certificatesigningrequests clusterrolebindings clusterroles
  configmaps controllerrevisions cronjobs csidrivers csinodes csistoragecapacities daemonsets deployments
  endpointslices events flowschemas horizontalpodautoscalers ingress ingressclasses ipaddresses jobs leases
  limitranges masterleases minions mutatingwebhookconfigurations namespaces networkpolicies persistentvolumeclaims
  persistentvolumes poddisruptionbudgets pods podtemplates priorityclasses prioritylevelconfigurations ranges
  replicasets resourceclaims resourcequotas resourceslices rolebindings roles runtimeclasses secrets
  serviceaccounts services/endpoints services/specs statefulsets storageclasses validatingwebhookconfigurations
  volumeattachments
`
  .trim()
  .split(/\s+/);
const boundaries = knownResources
  .map((name) => toPrefixRange(`${registryKeyPrefix}${name}/`))
  .flatMap(({ key, end }) => [key, end])
  .sort(Buffer.compare);

/**
 * Yields the groups in key order, with one or two requests each. Never requests values. A count scans etcd's index, so
 * each range ends at the boundary of a known resource.
 */
export async function* findKeyGroups(fetchKeys: FetchKeys): AsyncGenerator<KeyGroup> {
  let from: Uint8Array = unboundedKey;
  const found = { kubernetes: 0, other: 0 };
  while (found.kubernetes < maxGroups.kubernetes && found.other < maxGroups.other) {
    const to = boundaries.find((boundary) => Buffer.compare(boundary, from) > 0) ?? unboundedKey;
    const { count: inRange, keys } = await fetchKeys({ key: from, end: to, limit: 1, want: 'keys' });
    const [first] = keys;
    if (first === undefined) {
      if (to === unboundedKey) return;
      from = to;
      continue;
    }
    const text = decodeUtf8(maskKey(first.key));
    const { resource, kubernetes } = parseKeyScope(text);
    const range = { key: first.key, end: findGroupEnd(first.key) };
    const count = isSameRangeEnd(range.end, to)
      ? inRange
      : (await fetchKeys({ ...range, limit: 0, want: 'count' })).count;
    yield { resource, prefix: kubernetes ? getResourcePrefix(text) : undefined, count, ranges: [range] };
    found[kubernetes ? 'kubernetes' : 'other'] += 1;
    if (range.end === unboundedKey) return;
    from = range.end;
  }
  const rest = { key: from, end: unboundedKey };
  const { count } = await fetchKeys({ ...rest, limit: 0, want: 'count' });
  if (count > 0) yield { resource: otherGroups, count, ranges: [rest] };
}

/** A group can have several ranges, separated by the keys of other groups. */
export function mergeKeyGroups(groups: readonly KeyGroup[]): readonly KeyGroup[] {
  const byName = Map.groupBy(groups, ({ resource }) => resource);
  return [...byName].map(([resource, parts]) => ({
    resource,
    prefix: parts[0]?.prefix,
    count: sumBy(parts, ({ count }) => count),
    ranges: parts.flatMap(({ ranges }) => ranges),
  }));
}

/** Character ranges (first and last) that end a word in a key without slashes. */
const separators = ['  ', '##', '-.', '0:'] as const;

/** Returns the next key that can belong to a different group. Must match how keys are mapped to resources. */
function findGroupEnd(key: Uint8Array): Uint8Array {
  const end = findResourceEnd(key);
  // A non-UTF-8 key can sort after the computed range end.
  return end !== undefined && (end === unboundedKey || Buffer.compare(end, key) > 0) ? end : getNextKey(key);
}

/** Returns undefined if the key is a group by itself. */
function findResourceEnd(key: Uint8Array): Uint8Array | undefined {
  const text = decodeUtf8(key);
  const { resource, kubernetes } = parseKeyScope(text);
  if (resource === binaryKeysLabel) return getPrefixEnd(key.subarray(0, key.findIndex(isBinaryByte) + 1));
  const prefix = kubernetes ? getResourcePrefix(text) : resource;
  if (prefix.endsWith('/')) return text.startsWith(prefix) ? toPrefixRange(prefix).end : undefined;
  const word = resource.slice(0, -1);
  const next = text.charAt(word.length);
  const run = separators.find(([first = '', last = '']) => first <= next && next <= last);
  return run === undefined || !resource.endsWith('*') ? undefined : getPrefixEnd(toKeyBytes(word + run.charAt(1)));
}

const isBinaryByte = (byte: number): boolean => byte < 0x20 || byte >= 0x80;

/** `/registry/pods/`, `/registry/services/specs/`, `/registry/cert-manager.io/certificates/` */
function getResourcePrefix(key: string): string {
  const [, root = '', first = '', second = ''] = key.split('/');
  const isPair = first.includes('.') || first === 'services';
  return `/${root}/${first}/${isPair ? `${second}/` : ''}`;
}
