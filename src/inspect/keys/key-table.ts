import { keyText } from '../../collector/etcd-files/key-text.ts';
import type { KeyOrder } from '../../model/basics/key-order.ts';
import type { ListedKey } from '../../model/files/key-list.ts';

type Figure = Exclude<KeyOrder, 'key'>;

/** Keys with their numbers, to be sorted. */
export type KeyTable = ReturnType<typeof createKeyTable>;

/** Where each number stands in a row; `end` is the place at which its name ends. */
const places = { size: 0, writes: 1, revision: 2, versions: 3, total: 4, end: 5 } as const;
const rowLength = 6;
const blockBits = 12;
const rowsInBlock = 1 << blockBits;
const pageKeys = 1000;

type Block = { readonly numbers: Float64Array; names: Buffer };

const offsetOf = (row: number): number => (row & (rowsInBlock - 1)) * rowLength;
const nameEnd = ({ numbers }: Block, row: number): number => (numbers[offsetOf(row) + places.end] ?? 0) | 0;
const nameStart = (block: Block, row: number): number => (offsetOf(row) === 0 ? 0 : nameEnd(block, row - 1));

/** Holds keys as bytes and numbers, in blocks: an object and a text for each would take several times the memory. */
export function createKeyTable() {
  const blocks: Block[] = [];
  let rows = 0;

  const blockOf = (row: number) => blocks[row >> blockBits] as Block;
  const get = (row: number, place: number): number => blockOf(row).numbers[offsetOf(row) + place] ?? 0;
  const set = (row: number, place: number, value: number): void => {
    blockOf(row).numbers[offsetOf(row) + place] = value;
  };
  const nameOf = (row: number): Buffer =>
    blockOf(row).names.subarray(nameStart(blockOf(row), row), get(row, places.end));

  const byName = (one: number, other: number): number => {
    const first = blockOf(one);
    const second = blockOf(other);
    const start = nameStart(first, one);
    const otherStart = nameStart(second, other);
    const length = nameEnd(first, one) - start;
    const otherLength = nameEnd(second, other) - otherStart;
    // For names of this length, a loop is faster than a call to Buffer.compare.
    for (let at = 0; at < length && at < otherLength; at += 1) {
      const difference = (first.names[start + at] ?? 0) - (second.names[otherStart + at] ?? 0);
      if (difference !== 0) return difference;
    }
    return length - otherLength;
  };

  return {
    /** Adds a key with zeros, and gives its row. */
    add: (key: Uint8Array): number => {
      if (rows % rowsInBlock === 0) {
        // The names of a block take about as much as those of the one before.
        const bytes = rows === 0 ? 0 : Math.ceil(get(rows - 1, places.end) * 1.1);
        blocks.push({ numbers: new Float64Array(rowsInBlock * rowLength), names: Buffer.alloc(bytes) });
      }
      const block = blockOf(rows);
      const start = nameStart(block, rows);
      if (start + key.length > block.names.length) block.names = Buffer.concat([block.names], 2 * (start + key.length));
      block.names.set(key, start);
      set(rows, places.end, start + key.length);
      rows += 1;
      return rows - 1;
    },
    set: (row: number, figure: Figure, value: number): void => set(row, places[figure], value),
    raise: (row: number, figure: Figure, by: number): void => set(row, places[figure], get(row, places[figure]) + by),
    /** The keys in this order, with these of their numbers. A key without writes is a deleted one. */
    *sorted(order: KeyOrder, figures: readonly Figure[], withDeleted: boolean): Generator<readonly ListedKey[]> {
      const exists = (row: number) => get(row, places.writes) > 0;
      const byFigure = (place: number) => (one: number, other: number) =>
        get(other, place) - get(one, place) || byName(one, other);
      const sorted = Uint32Array.from({ length: rows }, (_, row) => row)
        .filter((row) => withDeleted || exists(row))
        .sort(order === 'key' ? byName : byFigure(places[order]));
      const listed = (row: number): ListedKey => {
        const key: { -readonly [Name in keyof ListedKey]: ListedKey[Name] } = { key: keyText(nameOf(row)) };
        for (const figure of figures) key[figure] = get(row, places[figure]);
        return exists(row) ? key : { ...key, deleted: true };
      };
      for (let at = 0; at < sorted.length; at += pageKeys) yield Array.from(sorted.subarray(at, at + pageKeys), listed);
    },
  };
}
