import type { MemberNode } from '../../model/sample/member-node.ts';
import { shorten } from '../../text/shorten.ts';
import { eachField, type FieldValue, numberOf, textOf } from './fields.ts';
import { envelopeOf, isRecord } from './object-envelope.ts';

// Field numbers come from generated.proto in k8s.io/api (core/v1, coordination/v1) and k8s.io/apimachinery (meta/v1).
// Every parser returns undefined for a value that it cannot read.

export type NodeState = Pick<MemberNode, 'cordoned' | 'cordonedAt' | 'ready' | 'kubeletVersion'>;

export const nodeStateOf = (value: Uint8Array): NodeState | undefined =>
  readObject(value, 'Node', (node) => {
    const cordoned = flagAt(getSpec(node), 'unschedulable', 4);
    const version = cordoned ? textAt(partAt(getStatus(node), 'nodeInfo', 7), 'kubeletVersion', 7) : '';
    return {
      cordoned,
      cordonedAt: cordoned ? findCordonTime(node) : undefined,
      ready: isReady(node),
      ...(version && { kubeletVersion: shorten(version) }),
    };
  });

/** Returns both IP addresses and host names. */
export const nodeAddressesOf = (value: Uint8Array): readonly string[] | undefined =>
  readObject(value, 'Node', (node) =>
    partsAt(getStatus(node), 'addresses', 5).map((item) => textAt(item, 'address', 2)),
  );

/** Returns epoch ms. */
export const renewalOf = (value: Uint8Array): number | undefined =>
  readObject(value, 'Lease', (lease) => timeAt(getSpec(lease), 'renewTime', 4));

/** The fields of a Pod that matter to a drain. */
export type PodState = {
  readonly node: string;
  readonly uid: string;
  readonly createdAt: number | undefined;
  readonly leaves: boolean;
  /** The pod belongs to Rancher's system-upgrade-controller, which cordons the node and spares this pod. */
  readonly isUpgradeJob: boolean;
};

/** A drain does not evict pods with these owners. Pods owned by a Node are mirror pods. */
const unevictedOwners: ReadonlySet<string> = new Set(['DaemonSet', 'Node']);

/** Returns `other` for a pod that draining this node would not evict. */
export const podStateOf = (value: Uint8Array, node: string): PodState | 'other' | undefined =>
  readObject(value, 'Pod', (pod) => {
    if (textAt(getSpec(pod), 'nodeName', 10) !== node) return 'other';
    const metadata = getMetadata(pod);
    if (partsAt(metadata, 'ownerReferences', 13).some((item) => unevictedOwners.has(textAt(item, 'kind', 1))))
      return 'other';
    return {
      node,
      uid: shorten(textAt(metadata, 'uid', 5)),
      createdAt: timeAt(metadata, 'creationTimestamp', 8),
      leaves: timeAt(metadata, 'deletionTimestamp', 9) !== undefined,
      isUpgradeJob: labelsOf(pod).has('upgrade.cattle.io/plan') && !hasEnded(pod),
    };
  });

const hasEnded = (pod: Part): boolean => ['Succeeded', 'Failed'].includes(textAt(getStatus(pod), 'phase', 1));

const getMetadata = (object: Part): Part => partAt(object, 'metadata', 1);
const getSpec = (object: Part): Part => partAt(object, 'spec', 2);
const getStatus = (object: Part): Part => partAt(object, 'status', 3);

/** Uses the time of the last change by the field manager that owns `unschedulable`. */
function findCordonTime(node: Part): number | undefined {
  const entries = partsAt(getMetadata(node), 'managedFields', 17);
  const entry = entries.findLast((item) => textAt(item, 'fieldsV1', 7).includes('"f:unschedulable"'));
  return timeAt(entry, 'time', 4);
}

const notReadyTaints: ReadonlySet<string> = new Set(['node.kubernetes.io/not-ready', 'node.kubernetes.io/unreachable']);

function isReady(node: Part): boolean | undefined {
  if (partsAt(getSpec(node), 'taints', 5).some((item) => notReadyTaints.has(textAt(item, 'key', 1)))) return false;
  const ready = partsAt(getStatus(node), 'conditions', 4).find((item) => textAt(item, 'type', 1) === 'Ready');
  return ready === undefined ? undefined : textAt(ready, 'status', 2) === 'True';
}

/** The retained fields of a Lease. Times are epoch ms by the holder's clock. */
export type LeaseState = {
  /** Empty if the lease has no holder. */
  readonly holder: string;
  readonly acquiredAt: number | undefined;
  readonly renewedAt: number | undefined;
  readonly seconds: number | undefined;
  /** `host` and `program` come from the labels that an API server puts on its lease. */
  readonly host: string | undefined;
  readonly program: string | undefined;
};

export const leaseStateOf = (value: Uint8Array): LeaseState | undefined =>
  readObject(value, 'Lease', (lease) => {
    const [spec, labels] = [partAt(lease, 'spec', 2), labelsOf(lease)];
    const seconds = Number(partAt(spec, 'leaseDurationSeconds', 2));
    return {
      holder: shorten(textAt(spec, 'holderIdentity', 1)),
      acquiredAt: timeAt(spec, 'acquireTime', 3),
      renewedAt: timeAt(spec, 'renewTime', 4),
      seconds: seconds > 0 && seconds < 2 ** 31 ? seconds : undefined,
      host: labels.get('kubernetes.io/hostname'),
      program: labels.get('apiserver.kubernetes.io/identity'),
    };
  });

const rolePrefix = 'node-role.kubernetes.io/';

/** Returns roles such as `control-plane` and `etcd`. */
export const nodeRolesOf = (value: Uint8Array): readonly string[] | undefined =>
  readObject(value, 'Node', (node) =>
    [...labelsOf(node)].flatMap(([name, labelValue]) =>
      name.startsWith(rolePrefix) && labelValue !== 'false' ? [name.slice(rolePrefix.length)] : [],
    ),
  );

/** A value inside a Kubernetes object, either protobuf bytes or parsed JSON. The accessors below handle both. */
export type Part = unknown;

/** A field's JSON name and protobuf number. */
type FieldName = readonly [name: string, number: number];

/** Returns undefined if the object is of another kind, encrypted or corrupt. */
export function readObject<T>(value: Uint8Array, kind: string, read: (object: Part) => T): T | undefined {
  const stored = envelopeOf(value);
  try {
    if (stored.encoding === 'protobuf' && stored.kind === kind) return read(stored.raw);
    return stored.encoding === 'json' && stored.object.kind === kind ? read(stored.object) : undefined;
  } catch {
    return undefined;
  }
}

export function partsAt(part: Part, ...[name, number]: FieldName): readonly Part[] {
  if (!(part instanceof Uint8Array)) return isRecord(part) ? [part[name] ?? []].flat() : [];
  const values: FieldValue[] = [];
  eachField(part, (fieldNumber, value) => {
    if (fieldNumber === number) values.push(value);
  });
  return values;
}

export const partAt = (part: Part, ...field: FieldName): Part => partsAt(part, ...field).at(-1);

/** Returns '' for a missing field. For a nested message, the result contains all of its strings. */
export function textAt(part: Part, ...field: FieldName): string {
  const value = partAt(part, ...field) ?? '';
  if (value instanceof Uint8Array) return textOf(value);
  return typeof value === 'string' ? value : JSON.stringify(value);
}

export function flagAt(part: Part, ...field: FieldName): boolean {
  const value = partAt(part, ...field);
  return value === true || value === 1;
}

/** The largest time that a Date, and therefore a recording, can hold. */
const maxTimeMs = 8.64e15;

/** Returns epoch ms. A protobuf time has seconds=1 and nanos=2. */
export function timeAt(part: Part, ...field: FieldName): number | undefined {
  const value = partAt(part, ...field);
  const at =
    value instanceof Uint8Array
      ? (numberOf(value, 1) ?? 0) * 1000 + Math.floor((numberOf(value, 2) ?? 0) / 1e6)
      : Date.parse(typeof value === 'string' ? value : '');
  return at > 0 && at <= maxTimeMs ? at : undefined;
}

/** In protobuf a map is a list of entries with key=1 and value=2. */
export function labelsOf(object: Part): ReadonlyMap<string, string> {
  const entries = partsAt(partAt(object, 'metadata', 1), 'labels', 11).flatMap((part): [string, unknown][] => {
    if (part instanceof Uint8Array) return [[textAt(part, 'key', 1), textAt(part, 'value', 2)]];
    return isRecord(part) ? Object.entries(part) : [];
  });
  return new Map(entries.map(([name, value]) => [shorten(name), shorten(String(value))]));
}
