import type { MemberNode } from '../../model/sample/kubernetes-sample.ts';
import { isIpAddress } from '../../util/address.ts';
import { isRecord } from '../../util/json.ts';
import { shorten, shortenAll } from '../../util/shorten.ts';
import { maxDateMs } from '../../util/time.ts';
import { readObjectEnvelope } from './object-envelope.ts';
import { decodeUtf8, type FieldValue, forEachField, readNumberField } from './protobuf-fields.ts';

// Field numbers come from generated.proto in k8s.io/api (core/v1, coordination/v1) and k8s.io/apimachinery (meta/v1).
// Every parser returns undefined for a value that it cannot read.

/** A value inside a Kubernetes object, either protobuf bytes or parsed JSON. The accessors below handle both. */
export type ObjectPart = unknown;

/** A field's JSON name and protobuf number. */
type FieldName = readonly [name: string, number: number];

export type NodeState = Pick<
  MemberNode,
  'cordoned' | 'addresses' | 'cordonedAt' | 'ready' | 'bootId' | 'kubeletVersion'
>;

export const parseNodeState = (value: Uint8Array): NodeState | undefined => parseObjectAs(value, 'Node', toNodeState);

export function toNodeState(node: ObjectPart): NodeState {
  const cordoned = getBooleanField(getSpec(node), 'unschedulable', 4);
  const info = getField(getStatus(node), 'nodeInfo', 7);
  const bootId = getStringField(info, 'bootID', 3);
  const version = cordoned ? getStringField(info, 'kubeletVersion', 7) : '';
  const addresses = shortenAll(listAddresses(node).filter(isIpAddress));
  return {
    cordoned,
    cordonedAt: cordoned ? findCordonTime(node) : undefined,
    ready: isReady(node),
    ...(addresses.length > 0 && { addresses }),
    ...(bootId && { bootId: shorten(bootId) }),
    ...(version && { kubeletVersion: shorten(version) }),
  };
}

/** Reads an Event with which a kubelet reports a reboot. `at` is epoch ms, and the message ends with the boot id. */
export const parseRebootEvent = (value: Uint8Array): { readonly at: number; readonly message: string } | undefined =>
  parseObjectAs(value, 'Event', (event) => {
    const at = getStringField(event, 'reason', 3) === 'Rebooted' ? getCreationTime(event) : undefined;
    return at === undefined ? undefined : { at, message: getStringField(event, 'message', 4) };
  });

/** Returns both IP addresses and host names. */
export const parseNodeAddresses = (value: Uint8Array): readonly string[] | undefined =>
  parseObjectAs(value, 'Node', listAddresses);

const listAddresses = (node: ObjectPart): readonly string[] =>
  getListField(getStatus(node), 'addresses', 5).map((item) => getStringField(item, 'address', 2));

/** Returns epoch ms. */
export const parseNodeCreation = (value: Uint8Array): number | undefined =>
  parseObjectAs(value, 'Node', getCreationTime);

/** Returns epoch ms. */
export const parseLeaseRenewal = (value: Uint8Array): number | undefined =>
  parseObjectAs(value, 'Lease', (lease) => getTimeField(getSpec(lease), 'renewTime', 4));

/** The fields of a Pod that matter to a drain. */
export type PodState = {
  readonly node: string;
  readonly uid: string;
  readonly createdAt: number | undefined;
  readonly isTerminating: boolean;
  /** The pod belongs to Rancher's system-upgrade-controller, which cordons the node and spares this pod. */
  readonly isUpgradeJob: boolean;
};

/** A drain does not evict pods with these owners. Pods owned by a Node are mirror pods. */
const unevictedOwners: ReadonlySet<string> = new Set(['DaemonSet', 'Node']);

/** Returns `other` for a pod that draining these nodes would not evict. */
export const parsePodState = (value: Uint8Array, nodes: ReadonlySet<string>): PodState | 'other' | undefined =>
  parseObjectAs(value, 'Pod', (pod) => {
    const node = getStringField(getSpec(pod), 'nodeName', 10);
    if (!nodes.has(node)) return 'other';
    const metadata = getMetadata(pod);
    const owners = getListField(metadata, 'ownerReferences', 13);
    if (owners.some((owner) => unevictedOwners.has(getStringField(owner, 'kind', 1)))) return 'other';
    return {
      node,
      uid: shorten(getStringField(metadata, 'uid', 5)),
      createdAt: getCreationTime(pod),
      isTerminating: getTimeField(metadata, 'deletionTimestamp', 9) !== undefined,
      isUpgradeJob: getObjectLabels(pod).has('upgrade.cattle.io/plan') && !hasEnded(pod),
    };
  });

/** The retained fields of a Lease. Times are epoch ms by the holder's clock. */
export type LeaseState = {
  /** Empty if the lease has no holder. */
  readonly holder: string;
  readonly acquiredAt: number | undefined;
  readonly renewedAt: number | undefined;
  readonly durationSeconds: number | undefined;
  /** `host` and `program` come from the labels that an API server puts on its lease. */
  readonly host: string | undefined;
  readonly program: string | undefined;
};

export const parseLeaseState = (value: Uint8Array): LeaseState | undefined =>
  parseObjectAs(value, 'Lease', (lease) => {
    const [spec, labels] = [getSpec(lease), getObjectLabels(lease)];
    const seconds = Number(getField(spec, 'leaseDurationSeconds', 2));
    return {
      holder: shorten(getStringField(spec, 'holderIdentity', 1)),
      acquiredAt: getTimeField(spec, 'acquireTime', 3),
      renewedAt: getTimeField(spec, 'renewTime', 4),
      durationSeconds: seconds > 0 && seconds < 2 ** 31 ? seconds : undefined,
      host: labels.get('kubernetes.io/hostname'),
      program: labels.get('apiserver.kubernetes.io/identity'),
    };
  });

const rolePrefix = 'node-role.kubernetes.io/';

/** Returns roles such as `control-plane` and `etcd`. */
export const parseNodeRoles = (value: Uint8Array): readonly string[] | undefined =>
  parseObjectAs(value, 'Node', (node) =>
    [...getObjectLabels(node)].flatMap(([name, labelValue]) =>
      name.startsWith(rolePrefix) && labelValue !== 'false' ? [name.slice(rolePrefix.length)] : [],
    ),
  );

const hasEnded = (pod: ObjectPart): boolean =>
  ['Succeeded', 'Failed'].includes(getStringField(getStatus(pod), 'phase', 1));

const getMetadata = (object: ObjectPart): ObjectPart => getField(object, 'metadata', 1);
const getSpec = (object: ObjectPart): ObjectPart => getField(object, 'spec', 2);
const getStatus = (object: ObjectPart): ObjectPart => getField(object, 'status', 3);
const getCreationTime = (object: ObjectPart) => getTimeField(getMetadata(object), 'creationTimestamp', 8);

/** Uses the time of the last change by the field manager that owns `unschedulable`. */
function findCordonTime(node: ObjectPart): number | undefined {
  const entries = getListField(getMetadata(node), 'managedFields', 17);
  const entry = entries.findLast((item) => getStringField(item, 'fieldsV1', 7).includes('"f:unschedulable"'));
  return getTimeField(entry, 'time', 4);
}

const notReadyTaints: ReadonlySet<string> = new Set(['node.kubernetes.io/not-ready', 'node.kubernetes.io/unreachable']);

function isReady(node: ObjectPart): boolean | undefined {
  const taints = getListField(getSpec(node), 'taints', 5);
  if (taints.some((taint) => notReadyTaints.has(getStringField(taint, 'key', 1)))) return false;
  const conditions = getListField(getStatus(node), 'conditions', 4);
  const ready = conditions.find((condition) => getStringField(condition, 'type', 1) === 'Ready');
  return ready === undefined ? undefined : getStringField(ready, 'status', 2) === 'True';
}

/** Returns undefined if the object is of another kind, encrypted or corrupt. */
function parseObjectAs<T>(value: Uint8Array, kind: string, read: (object: ObjectPart) => T): T | undefined {
  const stored = readObjectEnvelope(value);
  try {
    if (stored.encoding === 'protobuf' && stored.kind === kind) return read(stored.raw);
    return stored.encoding === 'json' && stored.object.kind === kind ? read(stored.object) : undefined;
  } catch {
    return undefined;
  }
}

function getListField(part: ObjectPart, ...[name, number]: FieldName): readonly ObjectPart[] {
  if (!(part instanceof Uint8Array)) return isRecord(part) ? [part[name] ?? []].flat() : [];
  const values: FieldValue[] = [];
  forEachField(part, (fieldNumber, value) => {
    if (fieldNumber === number) values.push(value);
  });
  return values;
}

const getField = (part: ObjectPart, ...field: FieldName): ObjectPart => getListField(part, ...field).at(-1);

/** Returns '' for a missing field. For a nested message, the result contains all of its strings. */
function getStringField(part: ObjectPart, ...field: FieldName): string {
  const value = getField(part, ...field) ?? '';
  if (value instanceof Uint8Array) return decodeUtf8(value);
  return typeof value === 'string' ? value : JSON.stringify(value);
}

function getBooleanField(part: ObjectPart, ...field: FieldName): boolean {
  const value = getField(part, ...field);
  return value === true || value === 1;
}

/** Returns epoch ms. A protobuf time has seconds=1 and nanos=2. */
function getTimeField(part: ObjectPart, ...field: FieldName): number | undefined {
  const value = getField(part, ...field);
  const at =
    value instanceof Uint8Array
      ? (readNumberField(value, 1) ?? 0) * 1000 + Math.floor((readNumberField(value, 2) ?? 0) / 1e6)
      : Date.parse(typeof value === 'string' ? value : '');
  return at > 0 && at <= maxDateMs ? at : undefined;
}

/** In protobuf a map is a list of entries with key=1 and value=2. */
function getObjectLabels(object: ObjectPart): ReadonlyMap<string, string> {
  const entries = getListField(getMetadata(object), 'labels', 11).flatMap((part): [string, unknown][] => {
    if (part instanceof Uint8Array) return [[getStringField(part, 'key', 1), getStringField(part, 'value', 2)]];
    return isRecord(part) ? Object.entries(part) : [];
  });
  return new Map(entries.map(([name, value]) => [shorten(name), shorten(String(value))]));
}
