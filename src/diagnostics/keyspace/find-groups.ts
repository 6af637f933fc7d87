import { textOf } from '../../collector/etcd-files/fields.ts';
import { binaryKeys, placeOf } from '../../collector/etcd-files/key-place.ts';
import type { EtcdClient } from '../../collector/wire/grpc/etcd-client.ts';
import { after, below, bytesOf, everything, isSame } from '../../collector/wire/grpc/key-ranges.ts';
import type { KeyRange } from '../../collector/wire/grpc/rpcs.ts';

/** Keys that belong together: a resource of Kubernetes, or the keys of another program that begin the same way. */
export type KeyGroup = {
  readonly resource: string;
  /** What stands before the namespace; undefined for keys that are none of Kubernetes. */
  readonly prefix?: string | undefined;
  readonly count: number;
  /** Where the keys are: only they are there. */
  readonly ranges: readonly KeyRange[];
};

/** Asks a member about a range of keys. */
export type AskKeys = (range: Parameters<EtcdClient['keys']>[0]) => ReturnType<EtcdClient['keys']>;

/** More groups than this are those of a program whose keys have no order; what is left is counted as a whole. */
const mostGroups = 400;
export const registry = '/registry/';
/**
 * ★ What Kubernetes itself keeps, by the names in its keys. Only a help to find out faster what there is: a range that ends at the next of these
 * names is counted in less time than one that goes up to the end. Others are found as well.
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
/** Where the known resources begin and end. */
const boundaries = knownResources
  .map((name) => below(`${registry}${name}/`))
  .flatMap(({ key, end }) => [key, end])
  .sort(Buffer.compare);

/**
 * Finds what kinds of keys there are, in the order of the keys, with one or two requests for each. etcd goes through its index for a count, so each
 * range ends where a known resource does. No value is asked for.
 */
export async function* findGroups(ask: AskKeys): AsyncGenerator<KeyGroup> {
  let from: Uint8Array = everything;
  for (let found = 0; found < mostGroups; ) {
    const to = boundaries.find((boundary) => Buffer.compare(boundary, from) > 0) ?? everything;
    const { count: inRange, keys } = await ask({ key: from, end: to, limit: 1, want: 'keys' });
    const [first] = keys;
    if (first === undefined) {
      if (to === everything) return;
      from = to;
      continue;
    }
    const text = textOf(first.key);
    const { resource, kubernetes } = placeOf(text);
    const range = { key: first.key, end: endOfGroup(first.key) };
    const count = isSame(range.end, to) ? inRange : (await ask({ ...range, limit: 0, want: 'count' })).count;
    yield { resource, prefix: kubernetes ? kubernetesPrefix(text) : undefined, count, ranges: [range] };
    found += 1;
    if (range.end === everything) return;
    from = range.end;
  }
  const rest = { key: from, end: everything };
  const { count } = await ask({ ...rest, limit: 0, want: 'count' });
  if (count > 0) yield { resource: '(others)', count, ranges: [rest] };
}

/** A group can come in several parts, with keys of others between them. */
export function mergeGroups(groups: readonly KeyGroup[]): readonly KeyGroup[] {
  const byName = Map.groupBy(groups, ({ resource }) => resource);
  return [...byName.values()].flatMap(([first, ...others]) =>
    first === undefined
      ? []
      : [
          {
            ...first,
            count: others.reduce((sum, { count }) => sum + count, first.count),
            ranges: [first, ...others].flatMap(({ ranges }) => ranges),
          },
        ],
  );
}

/** The characters that end a word in a key without a slash, as runs of their codes. */
const separators = ['  ', '##', '-.', '0:'] as const;

/** The first key behind this one that can belong to another group, by the rules of `placeOf`. */
function endOfGroup(key: Uint8Array): Uint8Array {
  const end = endByPlace(key);
  // A key that is no text may stand behind the end that its text has.
  return end !== undefined && (end === everything || Buffer.compare(end, key) > 0)
    ? end
    : Buffer.concat([key, Buffer.of(0)]);
}

/** Undefined when the group is this key alone. */
function endByPlace(key: Uint8Array): Uint8Array | undefined {
  const text = textOf(key);
  const { resource, kubernetes } = placeOf(text);
  if (resource === binaryKeys) return after(key.subarray(0, key.findIndex(isNoText) + 1));
  const prefix = kubernetes ? kubernetesPrefix(text) : resource;
  if (prefix.endsWith('/')) return text.startsWith(prefix) ? below(prefix).end : undefined;
  const word = resource.slice(0, -1);
  const next = text.charAt(word.length);
  const run = separators.find(([first = '', last = '']) => first <= next && next <= last);
  return run === undefined || !resource.endsWith('*') ? undefined : after(bytesOf(word + run.charAt(1)));
}

const isNoText = (byte: number): boolean => byte < 0x20 || byte >= 0x80;

/** `/registry/pods/`, `/registry/services/specs/`, `/registry/cert-manager.io/certificates/` */
function kubernetesPrefix(key: string): string {
  const [, root = '', first = '', second = ''] = key.split('/');
  const isPair = first.includes('.') || first === 'services';
  return `/${root}/${first}/${isPair ? `${second}/` : ''}`;
}
