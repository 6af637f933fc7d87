import type { ResponseHeader } from './gen/etcd_pb.ts';

/** The cluster and member in a response header. */
export type Responder = ReturnType<typeof toResponder>;

export function toResponder(header: ResponseHeader | undefined) {
  return { clusterId: toHexId(header?.clusterId ?? 0n) ?? '0', memberId: toHexId(header?.memberId ?? 0n) ?? '0' };
}

/** Formats an ID as etcdctl does. Returns undefined for 0, which means no member. */
export function toHexId(id: bigint): string | undefined {
  return id === 0n ? undefined : id.toString(16);
}
