import { readFileSync } from 'node:fs';
import type { LabCluster } from '../cluster/lab-cluster.ts';
import { waitForLeader } from '../cluster/leadership.ts';
import { decodeMessage, encodeMessage, type Field } from './protobuf.ts';

/** `lost` means that the kubelet has stopped reporting. */
export type NodeState = 'ready' | 'cordoned' | 'lost' | 'cordoned-lost';

/** `cordonedAt` (epoch ms) adds the managed field of `kubectl cordon`. Default roles: control-plane and master. */
export type NodeOptions = {
  readonly cordonedAt?: number;
  readonly address?: string;
  readonly bootId?: string;
  readonly roles?: readonly string[];
};

/** `owner` is the controller's kind, where `Node` makes a mirror pod. `evicted` sets a deletion timestamp. */
export type PodOptions = { readonly owner?: 'ReplicaSet' | 'DaemonSet' | 'Node'; readonly evicted?: boolean };

/** Counts deletions per pod name, so that a recreated pod gets a new UID. */
const deletions = new Map<string, number>();

/** Writes nodes, leases and pods through the leader. They are renamed copies of real Kubernetes objects. */
export function createFakeKubernetes(cluster: LabCluster, prefix = '/registry') {
  const getLeaderApi = async () => (await waitForLeader(cluster)).api;
  const put = async (key: string, value: Uint8Array): Promise<void> => {
    await (await getLeaderApi()).put(`${prefix}/${key}`, value);
  };
  const remove = async (key: string): Promise<void> => {
    await (await getLeaderApi()).delete(`${prefix}/${key}`);
  };
  const putNode = (name: string, state: NodeState, options?: NodeOptions) =>
    put(`minions/${name}`, encodeNode(name, state, options));
  const renewLease = (name: string, at = Date.now()) =>
    put(`leases/kube-node-lease/${name}`, encodeNodeLease(name, at));
  const putPod = (name: string, node: string, options?: PodOptions) =>
    put(`pods/shop/${name}`, encodePod(name, node, options));
  return {
    putNode,
    renewLease,
    putPod,
    /** Writes a lease in kube-system, as held by a control plane component. */
    holdLease: (name: string, lease: HeldLease) => put(`leases/kube-system/${name}`, encodeHeldLease(name, lease)),
    /** Adds ready nodes with their leases. By default there is one per member, with the member's name. */
    addNodes: async (names: readonly string[] = cluster.members.map(({ name }) => name)): Promise<void> => {
      await Promise.all(names.flatMap((name) => [putNode(name, 'ready'), renewLease(name)]));
    },
    deleteNode: (name: string) => remove(`minions/${name}`),
    evictPod: (name: string, node: string) => putPod(name, node, { evicted: true }),
    deletePod: (name: string) => {
      deletions.set(name, (deletions.get(name) ?? 0) + 1);
      return remove(`pods/shop/${name}`);
    },
  };
}

export function encodeNode(
  name: string,
  state: NodeState,
  { cordonedAt, address, bootId, roles }: NodeOptions = {},
): Uint8Array {
  const edits: Edit[] = [[[1, 1], () => [name]]];
  if (cordonedAt !== undefined) edits.push([[1, 17], (others) => [...others, encodeCordonEntry(cordonedAt)]]);
  if (address !== undefined)
    edits.push([[3, 5], () => [encodePair('InternalIP', address), encodePair('Hostname', name)]]);
  if (bootId !== undefined) edits.push([[3, 7, 3], () => [bootId]]);
  if (roles !== undefined)
    edits.push([[1, 11], () => roles.map((role) => encodePair(`node-role.kubernetes.io/${role}`, 'true'))]);
  // Uses cp-1, because the cp-2 fixtures have the taints of a lost node in every state.
  return patchFixture(`node-cp-1-${state}`, edits);
}

export const encodeNodeLease = (name: string, at: number): Uint8Array =>
  patchFixture('lease-cp-1', [
    [[1, 1], () => [name]],
    [[2, 1], () => [name]],
    [[2, 4], () => [encodeTime(at)]],
  ]);

/** Timestamps are epoch milliseconds. */
export type HeldLease = {
  readonly holder: string;
  readonly since?: number;
  readonly renewedAt: number;
  readonly seconds: number;
  readonly labels?: Readonly<Record<string, string>>;
};

export const encodeHeldLease = (
  name: string,
  { holder, since, renewedAt, seconds, labels = {} }: HeldLease,
): Uint8Array =>
  patchFixture('lease-cp-1', [
    [[1, 1], () => [name]],
    [[1, 11], () => Object.entries(labels).map(([label, value]) => encodePair(label, value))],
    [[2, 1], () => [holder]],
    [[2, 2], () => [seconds]],
    [[2, 3], () => (since === undefined ? [] : [encodeTime(since)])],
    [[2, 4], () => [encodeTime(renewedAt)]],
  ]);

export function encodePod(name: string, node: string, { owner = 'ReplicaSet', evicted }: PodOptions = {}): Uint8Array {
  return patchFixture('api-6b4b594df5-2tfzc-on-cp-1', [
    [[1, 1], () => [name]],
    [[1, 5], () => [`${name}-${deletions.get(name) ?? 0}`]],
    [[1, 9], () => (evicted ? [encodeTime(Date.now() + 30_000)] : [])],
    [[1, 12], (others) => (owner === 'Node' ? [...others, encodePair('kubernetes.io/config.mirror', '5f1c')] : others)],
    [[1, 13, 1], () => [owner]],
    [[2, 10], () => [node]],
  ]);
}

type Values = readonly Field[1][];

/** A path of protobuf field numbers, and a function that maps the field's old values to new ones. */
type Edit = readonly [path: readonly number[], change: (values: Values) => Values];

function patchFixture(file: string, edits: readonly Edit[]): Uint8Array {
  const stored = readFileSync(new URL(`../../test/fixtures/kubernetes/objects/${file}.pb`, import.meta.url));
  let envelope: Uint8Array = stored.subarray(4);
  for (const [path, change] of edits) envelope = applyEdit(envelope, [[2, ...path], change]);
  return Buffer.concat([stored.subarray(0, 4), envelope]);
}

function applyEdit(message: Uint8Array, [[number = 0, ...restPath], change]: Edit): Uint8Array {
  const fields = new Map<number, Values>(decodeMessage(message));
  const old = fields.get(number) ?? [];
  fields.set(
    number,
    restPath.length === 0 ? change(old) : old.map((child) => applyEdit(child as Uint8Array, [restPath, change])),
  );
  return encodeMessage(
    [...fields].flatMap(([fieldNumber, values]) => values.map((value): Field => [fieldNumber, value])),
  );
}

const encodePair = (first: Field[1], second: Field[1]): Uint8Array =>
  encodeMessage([
    [1, first],
    [2, second],
  ]);

const encodeTime = (at: number): Uint8Array => encodePair(Math.floor(at / 1000), Math.floor(at % 1000) * 1e6);

const encodeCordonEntry = (at: number): Uint8Array =>
  encodeMessage([
    [1, 'kubectl-cordon'],
    [2, 'Update'],
    [4, encodeTime(at - (at % 1000))],
    [7, encodeMessage([[1, '{"f:spec":{"f:unschedulable":{}}}']])],
  ]);
