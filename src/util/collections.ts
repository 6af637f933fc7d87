/**
 * Memoizes a function for its last `maxSize` distinct arguments. Prefer it to a WeakMap if only recent keys are looked
 * up again but old ones stay alive, as samples do in the history.
 */
export function memoizeRecent<Key, Value>(compute: (key: Key) => Value, maxSize = 2): (key: Key) => Value {
  const cache = new Map<Key, Value>();
  let last: { readonly key: Key; readonly value: Value } | undefined;
  return (key) => {
    if (last !== undefined && last.key === key) return last.value;
    const cached = cache.get(key);
    if (cached !== undefined || cache.has(key)) return cached as Value;
    const value = compute(key);
    last = { key, value };
    if (maxSize > 1) dropOldestEntries(cache.set(key, value), maxSize);
    return value;
  };
}

/** Defers `compute` until its result is needed. */
export function memoizeOnce<Value>(compute: () => Value): () => Value {
  let result: { readonly value: Value } | undefined;
  return () => {
    result ??= { value: compute() };
    return result.value;
  };
}

/** Shrinks a map to `maxSize` by deleting entries in insertion order. */
export function dropOldestEntries<Key>(entries: Map<Key, unknown>, maxSize: number): void {
  for (const key of entries.keys()) {
    if (entries.size <= maxSize) break;
    entries.delete(key);
  }
}

/** Once a map has `maxSize` entries, deletes the lighter half, so that a heavy entry that comes late still has room. */
export function dropLightestEntries<Key, Value>(
  entries: Map<Key, Value>,
  maxSize: number,
  weigh: (value: Value) => number,
): void {
  if (entries.size < maxSize) return;
  const sorted = [...entries].sort(([, a], [, b]) => weigh(b) - weigh(a));
  for (const [key] of sorted.slice(maxSize / 2)) entries.delete(key);
}

/** Unlike `[value].flat()`, this does not copy a list. */
export const toList = <T>(value: T | readonly T[]): readonly T[] => (Array.isArray(value) ? value : [value as T]);

/** Deletes the entries whose key is not the ID of a listed item. */
export function dropUnlistedIds(byId: Map<string, unknown>, listed: readonly { readonly id: string }[]): void {
  for (const id of byId.keys()) if (!listed.some((item) => item.id === id)) byId.delete(id);
}

export function incrementCount<Key>(counts: Map<Key, number>, key: Key): void {
  counts.set(key, (counts.get(key) ?? 0) + 1);
}

/** The distinct values of the items, without `undefined`. */
export const listDistinct = <Item, Value>(
  items: readonly Item[],
  getValue: (item: Item) => Value | undefined,
): Value[] => [...new Set(items.map(getValue))].filter((value) => value !== undefined);

/** Like `Map.groupBy`, without the keys. */
export const listGroups = <Item>(items: readonly Item[], getKey: (item: Item) => unknown): Item[][] => [
  ...Map.groupBy(items, getKey).values(),
];

export const mapValues = <Key extends string, From, To>(
  record: Readonly<Record<Key, From>>,
  map: (value: From, key: Key) => To,
): Readonly<Record<Key, To>> =>
  Object.fromEntries(Object.entries<From>(record).map(([key, value]) => [key, map(value, key as Key)])) as Record<
    Key,
    To
  >;
