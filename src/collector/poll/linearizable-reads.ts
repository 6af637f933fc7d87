import { slowReadSeconds } from '../../model/metrics/evaluate-recipe.ts';
import type { LinearizableSample } from '../../model/sample/sample.ts';
import { EtcdError, sampleError } from '../wire/etcd-error.ts';
import type { EtcdClient } from '../wire/grpc/etcd-client.ts';
import { codes } from '../wire/grpc/grpc-call.ts';
import { wantsToken } from '../wire/grpc/rpc-error-text.ts';
import { lockKey } from '../wire/lock-key.ts';
import { SilentConnection } from '../wire/second-connection.ts';

/** A voting member, and the client to read through it. */
export type Reader = { readonly id: string; readonly client: EtcdClient };

/**
 * Linearizable reads, less often than the polls and with their own deadline. Each read costs the leader a round of heartbeats (no raft
 * entry), so only one member reads at a time, in turn. A member whose last read failed or was slow reads again soon.
 */
export function createLinearizableReads(everySeconds: number, deadlineMs: number, signal: AbortSignal) {
  const last = new Map<string, LinearizableSample>();
  /** The members whose last read failed or was slow, the oldest read first. */
  const toRepeat = new Set<string>();
  let readAt = Number.NEGATIVE_INFINITY;
  let busy = false;
  let turn = 0;

  const read = async ({ id, client }: Reader) => {
    const at = Date.now();
    const started = performance.now();
    try {
      const ask = () => client.getLatest(lockKey, deadlineMs, signal);
      const { seconds } = await ask().catch((error) => {
        if (error instanceof SilentConnection) return ask();
        throw error;
      });
      last.set(id, { at, seconds });
    } catch (error) {
      // etcd checks the permission after the leader has confirmed itself, so the read itself worked.
      const denied = wantsToken(error) || (error instanceof EtcdError && error.grpcCode === codes.permissionDenied);
      const seconds = (performance.now() - started) / 1000;
      last.set(id, denied ? { at, seconds } : { at, error: sampleError(error) });
    } finally {
      const { seconds = Number.POSITIVE_INFINITY } = last.get(id) ?? {};
      const wasSlow = toRepeat.delete(id);
      if (seconds > slowReadSeconds) toRepeat.add(id);
      // The first slow read is confirmed or refuted with the next sample.
      if (seconds > slowReadSeconds && Number.isFinite(seconds) && !wasSlow) readAt = Number.NEGATIVE_INFINITY;
      busy = false;
    }
  };

  return {
    /** Begins a read when one is due and none is running. */
    readIfDue: (readers: readonly Reader[]) => {
      const [again] = [...toRepeat].flatMap((id) => readers.find((reader) => reader.id === id) ?? []);
      const reader = again ?? readers[turn % Math.max(1, readers.length)];
      const wait = again === undefined ? everySeconds : Math.min(repeatSeconds, everySeconds);
      if (busy || reader === undefined || performance.now() < readAt + wait * 1000) return;
      busy = true;
      if (again === undefined) turn += 1;
      readAt = performance.now();
      void read(reader);
    },
    /** The last read of a member. */
    lastOf: (id: string) => last.get(id),
  };
}

const repeatSeconds = 5;
