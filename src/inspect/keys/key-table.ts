import { keyText } from '../../collector/etcd-files/key-text.ts';
import type { KeyOrder } from '../../model/basics/key-order.ts';
import type { ListedKey } from '../../model/files/key-list.ts';

type Figure = Exclude<KeyOrder, 'key'>;

/** Keys with their numbers, to be sorted. */
export type KeyTable = ReturnType<typeof createKeyTable>;

/** Where each number stands in a row; `end` is the place at which its name ends. */
const places = { size: 0, writes: 1, revision: 2, versions: 3, total: 4, end: 5 } as const;
const rowLength = 6;
const rowsInBlock = 4096;
const pageKeys = 1000;

/** Holds keys as bytes and numbers, in blocks: an object and a text for each would take several times the memory. */
export function createKeyTable() {
  const blocks: { readonly numbers: Float64Array; names: Buffer }[] = [];
  let rows = 0;

  const blockOf = (row: number) => blocks[Math.floor(row / rowsInBlock)] as (typeof blocks)[number];
  const get = (row: number, place: number): number =>
    blockOf(row).numbers[(row % rowsInBlock) * rowLength + place] ?? 0;
  const set = (row: number, place: number, value: number): void => {
    blockOf(row).numbers[(row % rowsInBlock) * rowLength + place] = value;
  };
  const startOf = (row: number): number => (row % rowsInBlock === 0 ? 0 : get(row - 1, places.end));
  const nameOf = (row: number): Buffer => blockOf(row).names.subarray(startOf(row), get(row, places.end));

  const byName = (one: number, other: number): number =>
    blockOf(one).names.compare(
      blockOf(other).names,
      startOf(other),
      get(other, places.end),
      startOf(one),
      get(one, places.end),
    );

  return {
    /** Adds a key with zeros, and gives its row. */
    add: (key: Uint8Array): number => {
      if (rows % rowsInBlock === 0) {
        // The names of a block take about as much as those of the one before.
        const bytes = rows === 0 ? 0 : Math.ceil(get(rows - 1, places.end) * 1.1);
        blocks.push({ numbers: new Float64Array(rowsInBlock * rowLength), names: Buffer.alloc(bytes) });
      }
      const [block, start] = [blockOf(rows), startOf(rows)];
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
