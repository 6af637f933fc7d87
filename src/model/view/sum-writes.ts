import { getOrCreate } from '../basics/get-or-create.ts';
import {
  commonOwner,
  type WriteCount,
  type WriterSample,
  type WritesSample,
  writeWeight,
} from '../sample/writes-sample.ts';
import type { KeyRates, WriteRates, WriterView, WritesView } from './writes-view.ts';

/** The most writers that are told apart over a window, and the most namespaces and keys of each. */
const most = { writers: 300, namespaces: 200, keys: 100 };

type Count = { writes: number; deletes: number; bytes: number };
type Row = Count & {
  readonly of: WriterSample;
  owner: string | undefined;
  readonly namespaces: Map<string, Count>;
  readonly keys: Map<string, Count>;
  now: number;
  /** The most objects of one sample, and those of the sample that is added now. */
  objects: number;
  objectsNow: number;
  /** Writes to keys that are known. */
  known: number;
};

const newCount = (): Count => ({ writes: 0, deletes: 0, bytes: 0 });

function add(to: Count, { puts, deletes, bytes }: WriteCount) {
  to.writes += puts + deletes;
  to.deletes += deletes;
  to.bytes += bytes;
}

/** Adds up samples that follow each other, oldest first. Writes to one resource by one writer are one row, in whatever namespace. */
export function sumWrites(
  samples: readonly WritesSample[],
): Omit<WritesView, 'memberId' | 'problem'> & { readonly unread: number } {
  const rows = new Map<string, Row>();
  const [others, all] = [newCount(), newCount()];
  let [seconds, unread] = [0, 0];
  const last = samples.at(-1);
  for (const sample of samples) {
    seconds += sample.seconds;
    const { entries = 0, bytes = 0 } = sample.unread ?? {};
    unread += entries;
    // An entry that was only counted is at least one write.
    for (const rest of [sample.others, { puts: entries, deletes: 0, bytes }]) {
      add(others, rest);
      add(all, rest);
    }
    for (const row of rows.values()) row.objectsNow = 0;
    for (const writer of sample.writers) {
      add(all, writer);
      const row = rowOf(rows, writer);
      add(row ?? others, writer);
      if (row !== undefined) addDetails(row, writer);
      if (row !== undefined && sample === last)
        row.now += (writer.puts + writer.deletes) / Math.max(1e-3, last.seconds);
    }
  }
  const writers = [...rows.values()]
    .sort((a, b) => writeWeight(b.writes, b.bytes) - writeWeight(a.writes, a.bytes))
    .map((row) => writerView(row, seconds, all.writes));
  return { seconds, writers, others: ratesOf(others, seconds), total: ratesOf(all, seconds), unread };
}

/** The row of this writer; undefined when there are too many. */
function rowOf(rows: Map<string, Row>, writer: WriterSample): Row | undefined {
  const id = `${writer.resource}\n${writer.writer ?? ''}`;
  if (!rows.has(id) && rows.size >= most.writers) return undefined;
  return getOrCreate(rows, id, () => ({
    of: writer,
    owner: writer.owner,
    ...newCount(),
    namespaces: new Map(),
    keys: new Map(),
    now: 0,
    objects: 0,
    objectsNow: 0,
    known: 0,
  }));
}

function addDetails(row: Row, writer: WriterSample) {
  const { namespaces, keys } = row;
  const { namespace } = writer;
  row.owner = commonOwner(row.owner, writer.owner);
  row.objectsNow += writer.objects;
  row.objects = Math.max(row.objects, row.objectsNow);
  row.known += writer.keys.reduce((sum, { writes }) => sum + writes, 0);
  if (namespace !== undefined) addTo(namespaces, namespace, writer, most.namespaces);
  for (const { key, writes, bytes } of writer.keys) addTo(keys, key, { puts: writes, deletes: 0, bytes }, most.keys);
}

function addTo(counts: Map<string, Count>, name: string, count: WriteCount, limit: number) {
  if (counts.has(name) || counts.size < limit) add(getOrCreate(counts, name, newCount), count);
}

function writerView(
  { of, owner, namespaces, keys, now, objects, known, ...count }: Row,
  seconds: number,
  all: number,
): WriterView {
  return {
    resource: of.resource,
    // These records have no field manager, and only API servers write them.
    writer: of.writer ?? (of.resource === 'masterleases' ? 'kube-apiserver' : undefined),
    owner,
    ...ratesOf(count, seconds),
    namespaces: heaviestFirst(namespaces).map(([name]) => name),
    share: all === 0 ? 0 : count.writes / all,
    nowPerSecond: now,
    objects,
    exact: known === count.writes,
    keys: heaviestFirst(keys).map(([key, one]): KeyRates => {
      const { writesPerSecond, bytesPerSecond } = ratesOf(one, seconds);
      return { key, writesPerSecond, bytesPerSecond };
    }),
  };
}

const heaviestFirst = (counts: ReadonlyMap<string, Count>) =>
  [...counts].sort(([, a], [, b]) => b.writes - a.writes || b.bytes - a.bytes);

function ratesOf({ writes, deletes, bytes }: Count, seconds: number): WriteRates {
  const perSecond = (count: number) => (seconds > 0 ? count / seconds : 0);
  return {
    writesPerSecond: perSecond(writes),
    deletesPerSecond: perSecond(deletes),
    bytesPerSecond: perSecond(bytes),
  };
}
