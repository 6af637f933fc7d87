import type { EtcdClient, WantedValues } from '../wire/grpc/etcd-client.ts';
import type { KeyRange } from '../wire/grpc/rpcs.ts';

/** Reads keys from the data of one member. */
export type ReadValues = (wanted: WantedValues) => ReturnType<EtcdClient['values']>;

/** Where API servers keep nodes: by default, and on OpenShift. */
export const nodePrefixes: readonly string[] = ['/registry', '/kubernetes.io'];

export const leaseNamespace = 'kube-node-lease';

export const nodeKey = (prefix: string, name: string): Uint8Array => Buffer.from(`${prefix}/minions/${name}`);

export const leaseKey = (prefix: string, name: string): Uint8Array =>
  Buffer.from(`${prefix}/leases/${leaseNamespace}/${name}`);

export const allNodes = (prefix: string): KeyRange => keysFrom(`${prefix}/minions/`);

export const nameInKey = (key: string): string => key.slice(key.lastIndexOf('/') + 1);

/** All keys that begin with a text, which ends in a character of ASCII. */
export function keysFrom(start: string): KeyRange {
  const after = String.fromCharCode(start.charCodeAt(start.length - 1) + 1);
  return { key: Buffer.from(start), end: Buffer.from(start.slice(0, -1) + after) };
}
