import { readFileSync } from 'node:fs';
import type { LabCluster } from './lab-cluster.ts';
import { currentLeader } from './leadership.ts';
import { decodeMessage, encodeMessage, type Field } from './protobuf.ts';

/** `lost`: its kubelet no longer answers. */
export type NodeState = 'ready' | 'cordoned' | 'lost' | 'cordoned-lost';

/** `cordonedAt`, in wall ms, adds the managed field that `kubectl cordon` leaves. Its roles are control-plane and master unless given. */
export type NodeOptions = {
  readonly cordonedAt?: number;
  readonly address?: string;
  readonly roles?: readonly string[];
};

/** `owner` is the kind of what controls it; a pod of `Node` is a mirror pod. `evicted`: it was told to leave. */
export type PodOptions = { readonly owner?: 'ReplicaSet' | 'DaemonSet' | 'Node'; readonly evicted?: boolean };

/** How often a pod of each name was deleted: the next one has another uid. */
const deletions = new Map<string, number>();

/** Writes nodes, leases and pods of a real Kubernetes into a cluster, through its leader and under any name. */
export function kubernetesIn(cluster: LabCluster, prefix = '/registry') {
  const api = async () => (await currentLeader(cluster)).api;
  const put = async (key: string, value: Uint8Array): Promise<void> => {
    await (await api()).put(`${prefix}/${key}`, value);
  };
  const remove = async (key: string): Promise<void> => {
    await (await api()).delete(`${prefix}/${key}`);
  };
  const putNode = (name: string, state: NodeState, options?: NodeOptions) =>
    put(`minions/${name}`, storedNode(name, state, options));
  const renewLease = (name: string, at = Date.now()) => put(`leases/kube-node-lease/${name}`, storedLease(name, at));
  const putPod = (name: string, node: string, options?: PodOptions) =>
    put(`pods/shop/${name}`, storedPod(name, node, options));
  return {
    putNode,
    renewLease,
    putPod,
    /** A lease in kube-system, as a program of the control plane holds it. */
    holdLease: (name: string, held: HeldLease) => put(`leases/kube-system/${name}`, storedHeldLease(name, held)),
    /** Ready nodes with their leases; by default one of the name of each member. */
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

export function storedNode(
  name: string,
  state: NodeState,
  { cordonedAt, address, roles }: NodeOptions = {},
): Uint8Array {
  const edits: Edit[] = [[[1, 1], () => [name]]];
  if (cordonedAt !== undefined) edits.push([[1, 17], (others) => [...others, cordonEntry(cordonedAt)]]);
  if (address !== undefined) edits.push([[3, 5], () => [pair('InternalIP', address), pair('Hostname', name)]]);
  if (roles !== undefined)
    edits.push([[1, 11], () => roles.map((role) => pair(`node-role.kubernetes.io/${role}`, 'true'))]);
  // The files of cp-2 have the taints of a lost node in every state.
  return fixtureWith(`node-cp-1-${state}`, edits);
}

export const storedLease = (name: string, at: number): Uint8Array =>
  fixtureWith('lease-cp-1', [
    [[1, 1], () => [name]],
    [[2, 1], () => [name]],
    [[2, 4], () => [time(at)]],
  ]);

/** Times are wall ms. */
export type HeldLease = {
  readonly holder: string;
  readonly since?: number;
  readonly renewedAt: number;
  readonly seconds: number;
  readonly labels?: Readonly<Record<string, string>>;
};

export const storedHeldLease = (
  name: string,
  { holder, since, renewedAt, seconds, labels = {} }: HeldLease,
): Uint8Array =>
  fixtureWith('lease-cp-1', [
    [[1, 1], () => [name]],
    [[1, 11], () => Object.entries(labels).map(([label, value]) => pair(label, value))],
    [[2, 1], () => [holder]],
    [[2, 2], () => [seconds]],
    [[2, 3], () => (since === undefined ? [] : [time(since)])],
    [[2, 4], () => [time(renewedAt)]],
  ]);

export function storedPod(name: string, node: string, { owner = 'ReplicaSet', evicted }: PodOptions = {}): Uint8Array {
  return fixtureWith('api-6b4b594df5-2tfzc-on-cp-1', [
    [[1, 1], () => [name]],
    [[1, 5], () => [`${name}-${deletions.get(name) ?? 0}`]],
    [[1, 9], () => (evicted ? [time(Date.now() + 30_000)] : [])],
    [[1, 12], (others) => (owner === 'Node' ? [...others, pair('kubernetes.io/config.mirror', '5f1c')] : others)],
    [[1, 13, 1], () => [owner]],
    [[2, 10], () => [node]],
  ]);
}

type Values = readonly Field[1][];

/** The field numbers that lead to a field, and what makes its new values of the old ones. */
type Edit = readonly [path: readonly number[], change: (values: Values) => Values];

function fixtureWith(file: string, edits: readonly Edit[]): Uint8Array {
  const stored = readFileSync(new URL(`../fixtures/kubernetes/objects/${file}.pb`, import.meta.url));
  let envelope: Uint8Array = stored.subarray(4);
  for (const [path, change] of edits) envelope = edited(envelope, [[2, ...path], change]);
  return Buffer.concat([stored.subarray(0, 4), envelope]);
}

function edited(message: Uint8Array, [[number = 0, ...deeper], change]: Edit): Uint8Array {
  const fields = new Map<number, Values>(decodeMessage(message));
  const old = fields.get(number) ?? [];
  fields.set(number, deeper.length === 0 ? change(old) : old.map((one) => edited(one as Uint8Array, [deeper, change])));
  return encodeMessage([...fields].flatMap(([at, values]) => values.map((value): Field => [at, value])));
}

const pair = (first: Field[1], second: Field[1]): Uint8Array =>
  encodeMessage([
    [1, first],
    [2, second],
  ]);

const time = (at: number): Uint8Array => pair(Math.floor(at / 1000), Math.floor(at % 1000) * 1e6);

const cordonEntry = (at: number): Uint8Array =>
  encodeMessage([
    [1, 'kubectl-cordon'],
    [2, 'Update'],
    [4, time(at - (at % 1000))],
    [7, encodeMessage([[1, '{"f:spec":{"f:unschedulable":{}}}']])],
  ]);
