import type { EtcdClient, WantedValues } from '../wire/grpc/etcd-client.ts';
import { below } from '../wire/grpc/key-ranges.ts';
import type { KeyRange } from '../wire/grpc/rpcs.ts';

/** Reads keys from one member's local data. */
export type ReadValues = (request: WantedValues) => ReturnType<EtcdClient['values']>;

/** The API server's storage prefix: the default, and OpenShift's. */
export const nodePrefixes: readonly string[] = ['/registry', '/kubernetes.io'];

export const leaseNamespace = 'kube-node-lease';

export const nodeKey = (prefix: string, name: string): Uint8Array => Buffer.from(`${prefix}/minions/${name}`);

export const leaseKey = (prefix: string, name: string): Uint8Array =>
  Buffer.from(`${prefix}/leases/${leaseNamespace}/${name}`);

export const allNodes = (prefix: string): KeyRange => below(`${prefix}/minions/`);

export const nameInKey = (key: string): string => key.slice(key.lastIndexOf('/') + 1);
