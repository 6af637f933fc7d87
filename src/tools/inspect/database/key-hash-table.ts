type Columns = {
  readonly revisions: Uint32Array;
  /** The size of the newest revision, or 0 if the key is deleted. */
  readonly newestBytes: Uint32Array;
  /** A number that the caller assigns, such as the ID of the key's resource and namespace. */
  readonly tag: Uint32Array;
};

type Table = Columns & { readonly high: Uint32Array; readonly low: Uint32Array };

/** At 20 bytes per slot, this is 84 MB for 2.9 million keys. Kubernetes itself is slow long before that. */
const defaultMaxSlots = 2 ** 22;

/**
 * A hash table that identifies keys by a 64-bit hash, because storing the names of a large database would take
 * gigabytes. A collision happens once in millions of files.
 */
export function createKeyHashTable(maxSlots = defaultMaxSlots) {
  let table = createTable(Math.min(maxSlots, 2 ** 12));
  let count = 0;
  let full = false;

  const grow = () => {
    const old = table;
    table = createTable(old.high.length * 2);
    for (let i = 0; i < old.high.length; i += 1) {
      if (old.revisions[i] === 0) continue;
      const slot = findSlot(table, old.high[i] ?? 0, old.low[i] ?? 0);
      for (const column of columnNames) table[column][slot] = old[column][i] ?? 0;
    }
  };

  return {
    /** Counts a revision of the key and returns its slot. Returns undefined for a new key if the table is full. */
    add: (key: Uint8Array) => {
      const [high, low] = hashKey(key);
      let slot = findSlot(table, high, low);
      if (table.revisions[slot] === 0) {
        if (count >= table.high.length * 0.7) {
          if (table.high.length >= maxSlots) {
            full = true;
            return undefined;
          }
          grow();
          slot = findSlot(table, high, low);
        }
        count += 1;
        table.high[slot] = high;
        table.low[slot] = low;
      }
      table.revisions[slot] = (table.revisions[slot] ?? 0) + 1;
      return slot;
    },
    /** New slots are zeroed. Growing replaces the arrays, so call this again after each `add`. */
    columns: () => table,
    isFull: () => full,
  };
}

const columnNames = ['high', 'low', 'revisions', 'newestBytes', 'tag'] as const;

function createTable(slots: number): Table {
  const column = () => new Uint32Array(slots);
  return { high: column(), low: column(), revisions: column(), newestBytes: column(), tag: column() };
}

/** Returns the slot that holds the hash, or the free slot for it (linear probing). */
function findSlot({ high, low, revisions }: Table, hashHigh: number, hashLow: number): number {
  const mask = high.length - 1;
  let slot = hashLow & mask;
  while (revisions[slot] !== 0 && (high[slot] !== hashHigh || low[slot] !== hashLow)) slot = (slot + 1) & mask;
  return slot;
}

/** Computes two 32-bit hashes with different multipliers, and mixes them at the end. */
function hashKey(key: Uint8Array): readonly [high: number, low: number] {
  let [h1, h2] = [0xdeadbeef, 0x41c6ce57];
  for (let i = 0; i < key.length; i += 1) {
    const byte = key[i] ?? 0;
    h1 = Math.imul(h1 ^ byte, 0x9e3779b1);
    h2 = Math.imul(h2 ^ byte, 0x5f356495);
  }
  return [
    (Math.imul(h1 ^ (h1 >>> 16), 0x85ebca6b) ^ Math.imul(h2 ^ (h2 >>> 13), 0xc2b2ae35)) >>> 0,
    (Math.imul(h2 ^ (h2 >>> 16), 0x85ebca6b) ^ Math.imul(h1 ^ (h1 >>> 13), 0xc2b2ae35)) >>> 0,
  ];
}
