import type { ComponentKind, ComponentLease } from '../../model/sample/control-plane-sample.ts';
import { shorten } from '../../text/shorten.ts';
import { type LeaseState, leaseStateOf } from '../etcd-files/control-plane-objects.ts';
import { textOf } from '../etcd-files/fields.ts';
import { below } from '../wire/grpc/key-ranges.ts';
import { nameInKey, type ReadValues } from './node-keys.ts';

/** One read of the leases. */
export type StoredLeases = {
  /** Wall ms. */
  readonly readAt: number;
  /** By their keys, each with the revision in which it was written. */
  readonly leases: ReadonlyMap<string, { readonly lease: ComponentLease; readonly revision: bigint }>;
  readonly hasUnreadable: boolean;
};

const mostApiServers = 30;
/** An API server renews its lease every ten seconds, but lets it last for an hour. */
const apiServerSeconds = 40;
/** What a leader takes unless it is told otherwise. */
const usualLeaderSeconds = 15;

/** Reads the leases of API servers, scheduler and controller manager at wall ms `readAt`. Rejects when a call fails. */
export async function readLeases(
  read: ReadValues,
  prefix: string,
  readAt: number,
  before: StoredLeases | undefined,
): Promise<StoredLeases> {
  const leases = new Map<string, { lease: ComponentLease; revision: bigint }>();
  let hasUnreadable = false;

  const keep = (key: string, revision: bigint, lease: ComponentLease) => {
    const known = before?.leases.get(key);
    const earliest = before !== undefined && known !== undefined ? before.readAt : 0;
    const renewedAt = Math.min(readAt, Math.max(earliest, lease.renewedAt));
    leases.set(key, known?.revision === revision ? known : { lease: { ...lease, renewedAt }, revision });
  };

  const readKind = async (kind: ComponentKind, range: Omit<Parameters<ReadValues>[0], 'want'>) => {
    for (const { key, value, modRevision } of (await read(range)).kvs.slice(0, range.limit)) {
      const state = leaseStateOf(value);
      hasUnreadable ||= state === undefined;
      const lease = state && leaseOf(kind, state);
      if (lease) keep(textOf(key), modRevision, lease);
    }
  };

  const system = `${prefix}/leases/kube-system`;
  await readKind('apiserver', { ...below(`${system}/apiserver-`), limit: mostApiServers });
  if (leases.size === 0) {
    // Before Kubernetes 1.27, and where Leases are encrypted: each API server writes a key with its address, which ends soon after it.
    const { kvs } = await read({ ...below(`${prefix}/masterleases/`), limit: mostApiServers, want: 'keys' });
    for (const { key, modRevision } of kvs.slice(0, mostApiServers)) {
      const host = shorten(nameInKey(textOf(key)));
      keep(textOf(key), modRevision, { kind: 'apiserver', host, renewedAt: readAt, seconds: apiServerSeconds });
    }
  }
  for (const kind of ['scheduler', 'controller-manager'] as const)
    await readKind(kind, { key: Buffer.from(`${system}/kube-${kind}`), limit: 1 });
  return { readAt, leases, hasUnreadable };
}

function leaseOf(kind: ComponentKind, state: LeaseState): ComponentLease | undefined {
  const { holder, acquiredAt, renewedAt, seconds = usualLeaderSeconds, host, program } = state;
  if (renewedAt === undefined) return undefined;
  if (kind === 'apiserver')
    return program === 'kube-apiserver'
      ? { kind, host: host ?? holder, renewedAt, seconds: apiServerSeconds }
      : undefined;
  // A leader names itself by its host and a random id.
  const leader = holder === '' ? {} : { host: holder.replace(/_[0-9a-f-]{36}$/, ''), since: acquiredAt };
  return { kind, ...leader, renewedAt, seconds };
}
