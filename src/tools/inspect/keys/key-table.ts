import { escapeKey } from '../../../etcd/files/keys.ts';
import type { KeyOrder } from '../../../model/core/option-values.ts';
import type { ListedKey } from '../model/key-list.ts';

export type KeyListQuery = {
  /** Sorted and non-overlapping. */
  readonly prefixes: readonly Uint8Array[];
  /** Lists only the keys that sort after this one. */
  readonly after?: Uint8Array | undefined;
  readonly order: KeyOrder;
};

type KeyStat = Exclude<KeyOrder, 'key'>;

/** A sortable table of keys and their stats. */
export type KeyTable = {
  /** Returns the new row, whose stats are zero. */
  readonly add: (key: Uint8Array) => number;
  readonly set: (row: number, stat: KeyStat, value: number) => void;
  readonly increment: (row: number, stat: KeyStat, amount: number) => void;
  /** Yields sorted pages with the requested stats. A key with zero writes is deleted. */
  readonly sorted: (
    order: KeyOrder,
    stats: readonly KeyStat[],
    options?: { readonly withDeleted?: boolean },
  ) => Generator<readonly ListedKey[]>;
};

/** The layout of a row. `end` is the offset at which the key's name ends in the block's `names`. */
const columns = { size: 0, writes: 1, revision: 2, versions: 3, total: 4, end: 5 } as const;
const rowLength = 6;
const blockBits = 12;
const rowsInBlock = 1 << blockBits;
const keysPerPage = 1000;

type Block = { readonly numbers: Float64Array; names: Buffer };

const getRowOffset = (row: number): number => (row & (rowsInBlock - 1)) * rowLength;
const getNameEnd = ({ numbers }: Block, row: number): number => (numbers[getRowOffset(row) + columns.end] ?? 0) | 0;
const getNameStart = (block: Block, row: number): number => (getRowOffset(row) === 0 ? 0 : getNameEnd(block, row - 1));

/** Stores keys in blocks of typed arrays, because an object and a string per key take several times the memory. */
export function createKeyTable(): KeyTable {
  const blocks: Block[] = [];
  let rows = 0;

  const getBlock = (row: number) => blocks[row >> blockBits] as Block;
  const get = (row: number, column: number): number => getBlock(row).numbers[getRowOffset(row) + column] ?? 0;
  const set = (row: number, column: number, value: number): void => {
    getBlock(row).numbers[getRowOffset(row) + column] = value;
  };
  const getName = (row: number): Buffer =>
    getBlock(row).names.subarray(getNameStart(getBlock(row), row), get(row, columns.end));

  const byName = (a: number, b: number): number => {
    const first = getBlock(a);
    const second = getBlock(b);
    const start = getNameStart(first, a);
    const otherStart = getNameStart(second, b);
    const length = getNameEnd(first, a) - start;
    const otherLength = getNameEnd(second, b) - otherStart;
    // For names of this length, a loop is faster than a call to Buffer.compare.
    for (let i = 0; i < length && i < otherLength; i += 1) {
      const difference = (first.names[start + i] ?? 0) - (second.names[otherStart + i] ?? 0);
      if (difference !== 0) return difference;
    }
    return length - otherLength;
  };

  return {
    add: (key: Uint8Array): number => {
      if (rows % rowsInBlock === 0) {
        // Estimate the space for the names from the previous block.
        const bytes = rows === 0 ? 0 : Math.ceil(get(rows - 1, columns.end) * 1.1);
        blocks.push({ numbers: new Float64Array(rowsInBlock * rowLength), names: Buffer.alloc(bytes) });
      }
      const block = getBlock(rows);
      const start = getNameStart(block, rows);
      if (start + key.length > block.names.length) block.names = Buffer.concat([block.names], 2 * (start + key.length));
      block.names.set(key, start);
      set(rows, columns.end, start + key.length);
      rows += 1;
      return rows - 1;
    },
    set: (row: number, stat: KeyStat, value: number): void => set(row, columns[stat], value),
    increment: (row: number, stat: KeyStat, amount: number): void =>
      set(row, columns[stat], get(row, columns[stat]) + amount),
    *sorted(order: KeyOrder, stats: readonly KeyStat[], { withDeleted = false } = {}): Generator<readonly ListedKey[]> {
      const exists = (row: number) => get(row, columns.writes) > 0;
      const byStat = (column: number) => (a: number, b: number) => get(b, column) - get(a, column) || byName(a, b);
      const sorted = Uint32Array.from({ length: rows }, (_, row) => row)
        .filter((row) => withDeleted || exists(row))
        .sort(order === 'key' ? byName : byStat(columns[order]));
      const toListedKey = (row: number): ListedKey => {
        const key: { -readonly [Name in keyof ListedKey]: ListedKey[Name] } = { key: escapeKey(getName(row)) };
        for (const stat of stats) key[stat] = get(row, columns[stat]);
        return exists(row) ? key : { ...key, deleted: true };
      };
      for (let i = 0; i < sorted.length; i += keysPerPage)
        yield Array.from(sorted.subarray(i, i + keysPerPage), toListedKey);
    },
  };
}
