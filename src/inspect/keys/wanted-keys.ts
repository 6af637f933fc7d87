import type { KeyOrder } from '../../model/basics/key-order.ts';

/** Which keys a list has, and in which order. */
export type WantedKeys = {
  /** In the order of keys; none begins with another. */
  readonly prefixes: readonly Uint8Array[];
  /** Only those whose name comes after this one. */
  readonly after?: Uint8Array | undefined;
  readonly order: KeyOrder;
};
