import type { EtcdClient, WantedValues } from '../wire/grpc/etcd-client.ts';
import { below } from '../wire/grpc/key-ranges.ts';
import type { KeyRange } from '../wire/grpc/rpcs.ts';

/** Reads keys from the data of one member. */
export type ReadValues = (wanted: WantedValues) => ReturnType<EtcdClient['values']>;

/** Where API servers keep nodes: by default, and on OpenShift. */
export const nodePrefixes: readonly string[] = ['/registry', '/kubernetes.io'];

export const leaseNamespace = 'kube-node-lease';

export const nodeKey = (prefix: string, name: string): Uint8Array => Buffer.from(`${prefix}/minions/${name}`);

export const leaseKey = (prefix: string, name: string): Uint8Array =>
  Buffer.from(`${prefix}/leases/${leaseNamespace}/${name}`);

export const allNodes = (prefix: string): KeyRange => below(`${prefix}/minions/`);

export const nameInKey = (key: string): string => key.slice(key.lastIndexOf('/') + 1);
