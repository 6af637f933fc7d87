/** `bytes` is the size on the wire. `value` is a view into the receive buffer and must not be retained. */
export type KeyWrite =
  | { readonly kind: 'put'; readonly key: Uint8Array; readonly value: Uint8Array; readonly bytes: number }
  | { readonly kind: 'delete'; readonly key: Uint8Array; readonly bytes: number };

/** etcdoc tests writes by deleting a key with this prefix, which never exists. */
export const noopKeyPrefix = 'etcdoc/no-such-key/';
