/** `bytes` is the size on the wire. `value` is a view into the receive buffer and must not be retained. */
export type KeyWrite =
  | { readonly kind: 'put'; readonly key: Uint8Array; readonly value: Uint8Array; readonly bytes: number }
  | { readonly kind: 'delete'; readonly key: Uint8Array; readonly bytes: number };

export const perfKeyPrefix = 'etcdoc/perf/';

/** Matches etcdoc's lock, wait list and write tests. A benchmark is real load, which needs its explanation. */
export const isBookkeepingKey = (key: string): boolean => key.startsWith('etcdoc/') && !key.startsWith(perfKeyPrefix);
