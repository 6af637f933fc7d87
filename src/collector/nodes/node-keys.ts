import { decodeUtf8 } from '../../etcd/files/protobuf-fields.ts';
import type { EtcdClient, ValuesRequest } from '../../etcd/transport/grpc/etcd-client.ts';
import { toPrefixRange } from '../../etcd/transport/grpc/key-ranges.ts';
import type { KeyRange } from '../../etcd/transport/grpc/rpcs.ts';
import { shorten } from '../../util/shorten.ts';

/** Reads keys from one member's local data. */
export type ReadValues = (request: ValuesRequest) => ReturnType<EtcdClient['values']>;

export const defaultPrefix = '/registry';
export const openShiftPrefix = '/kubernetes.io';

/** The API server's storage prefix: the default, and OpenShift's. */
export const nodePrefixes: readonly string[] = [defaultPrefix, openShiftPrefix];

export const nodeLeaseNamespace = 'kube-node-lease';

export const toNodeKey = (prefix: string, name: string): Uint8Array => Buffer.from(`${prefix}/minions/${name}`);

export const toNodeLeaseKey = (prefix: string, name: string): Uint8Array =>
  Buffer.from(`${prefix}/leases/${nodeLeaseNamespace}/${name}`);

export const toNodeRange = (prefix: string): KeyRange => toPrefixRange(`${prefix}/minions/`);

/** An event is named after its object and its time. Those of nodes are in the default namespace. */
export const toNodeEventRange = (prefix: string, name: string): KeyRange =>
  toPrefixRange(`${prefix}/events/default/${name}.`);

export const getKeyBasename = (key: string): string => key.slice(key.lastIndexOf('/') + 1);

export const decodeObjectName = (key: Uint8Array): string => shorten(getKeyBasename(decodeUtf8(key)));
