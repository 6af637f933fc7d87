import {
  commonOwner,
  mostObjects,
  type NodeSample,
  type WriteCount,
  type WriterSample,
  type WrittenKey,
  writeWeight,
} from '../../model/sample/writes-sample.ts';
import { shorten } from '../../text/shorten.ts';
import { textOf } from '../etcd-files/fields.ts';
import { type KeyPlace, placeOf } from '../etcd-files/key-place.ts';
import { nodeStateOf } from '../etcd-files/node-objects.ts';
import type { Request } from '../etcd-files/requests.ts';
import { createAuthorFinder } from '../etcd-files/who-wrote.ts';
import type { Write } from '../wire/write.ts';

/** What is told apart between two samples, and how much of it a sample holds. */
const most = { writers: 500, places: 5000, nodes: 1000 };
const told = { writers: 100, writersWithKeys: 10, keys: 5 };

type Row = Count & {
  readonly place: KeyPlace;
  readonly writer: string | undefined;
  owner: string | undefined;
  readonly keys: Map<string, { writes: number; bytes: number }>;
};
type Placed = { readonly key: string; readonly place: KeyPlace };
type Count = { puts: number; deletes: number; bytes: number };

/** Who else wants to know what the log has. A value is valid only during the call. */
export type LogListener = {
  readonly onWrite: (key: string, place: KeyPlace, write: Write) => void;
  /** There were writes of which it was not told. */
  readonly onMissed: () => void;
};

/** Adds up writes between two samples. */
export function createWriteCounter(withoutNodes = false) {
  const findAuthor = createAuthorFinder();
  const rows = new Map<string, Row>();
  /** Where each key belongs: most are written again and again. Samples share the text of a key, so that it takes memory only once. */
  const places = new Map<string, Placed>();
  const nodes = new Map<string, NodeSample>();
  let others: Count = { puts: 0, deletes: 0, bytes: 0 };

  const placed = (key: string): Placed => {
    const known = places.get(key);
    if (known !== undefined) return known;
    if (places.size >= most.places) places.clear();
    const one = { key, place: placeOf(key) };
    places.set(key, one);
    return one;
  };

  const rowOf = (place: KeyPlace, writer: string | undefined, owner: string | undefined): Row | undefined => {
    const id = `${place.resource}\n${place.namespace ?? ''}\n${writer ?? ''}`;
    const known = rows.get(id);
    if (known !== undefined || rows.size >= most.writers) return known;
    const row = { place, writer, owner, puts: 0, deletes: 0, bytes: 0, keys: new Map() };
    rows.set(id, row);
    return row;
  };

  const addOne = (write: Write, user: string | undefined, listener: LogListener | undefined) => {
    const { key, place } = placed(keyText(write.key));
    const { writer, owner } = findAuthor(write, place, user);
    if (place.resource === 'nodes' && !withoutNodes) addNode(key, write);
    listener?.onWrite(key, place, write);
    const row = rowOf(place, writer, owner);
    const count = row ?? others;
    count.bytes += write.bytes;
    if (write.kind === 'put') count.puts += 1;
    else count.deletes += 1;
    if (row === undefined) return;
    row.owner = commonOwner(row.owner, owner);
    const written = row.keys.get(key);
    if (written !== undefined) {
      written.writes += 1;
      written.bytes += write.bytes;
    } else if (row.keys.size < mostObjects) row.keys.set(key, { writes: 1, bytes: write.bytes });
  };

  const addNode = (key: string, write: Write) => {
    const found = write.kind === 'delete' ? ({ state: 'deleted' } as const) : cordonOf(write.value);
    const name = key.slice(key.lastIndexOf('/') + 1);
    if (found !== undefined && nodes.size < most.nodes) nodes.set(name, { name, ...found });
  };

  return {
    add: ({ writes, user }: Request, listener?: LogListener) => {
      for (const write of writes) addOne(write, user, listener);
    },
    /** What was added since the last call, and begins anew. */
    take: () => {
      const sorted = [...rows.values()].sort((a, b) => weight(b) - weight(a));
      for (const { puts, deletes, bytes } of sorted.slice(told.writers)) {
        others.puts += puts;
        others.deletes += deletes;
        others.bytes += bytes;
      }
      const writers = sorted.slice(0, told.writers).map((row, rank) => sampleOf(row, rank < told.writersWithKeys));
      const written = [...nodes.values()];
      const taken = { writers, others, ...(written.length > 0 && { nodes: written }) };
      rows.clear();
      nodes.clear();
      others = { puts: 0, deletes: 0, bytes: 0 };
      return taken;
    },
  };
}

function cordonOf(value: Uint8Array): Omit<NodeSample, 'name'> | undefined {
  const node = nodeStateOf(value);
  return node && (node.cordoned ? { state: 'cordoned', cordonedAt: node.cordonedAt } : { state: 'open' });
}

const longestKey = 1900;

/** A key may be as long as a request: only its beginning is read. */
function keyText(key: Uint8Array): string {
  if (key.length <= longestKey) return textOf(key);
  return `${textOf(key.subarray(0, longestKey))}... (${key.length} bytes)`;
}

const weight = ({ puts, deletes, bytes }: WriteCount) => writeWeight(puts + deletes, bytes);

function sampleOf({ place, writer, owner, puts, deletes, bytes, keys }: Row, withKeys: boolean): WriterSample {
  const heaviest = [...(withKeys ? keys : [])]
    .map(([key, count]): WrittenKey => ({ key, ...count }))
    .sort((a, b) => b.writes - a.writes || b.bytes - a.bytes)
    .slice(0, told.keys);
  const { resource, namespace } = place;
  return {
    resource,
    ...(namespace === undefined ? {} : { namespace }),
    ...(writer === undefined ? {} : { writer: shorten(writer) }),
    ...(owner === undefined ? {} : { owner: shorten(owner) }),
    puts,
    deletes,
    bytes,
    objects: keys.size,
    keys: heaviest,
  };
}
