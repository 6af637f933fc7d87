import {
  findCommonOwner,
  maxKeysPerWriter,
  type NodeSample,
  otherNamespaces,
  type WriteCount,
  type WriterSample,
  type WrittenKey,
  weighWrites,
} from '../../model/sample/writes-sample.ts';
import { maskKey } from '../../text/key-mask.ts';
import { shorten } from '../../util/shorten.ts';
import { createAuthorFinder } from '../files/authorship.ts';
import { type KeyScope, parseKeyScope } from '../files/keys.ts';
import { parseNodeState } from '../files/kubernetes-objects.ts';
import { decodeUtf8 } from '../files/protobuf-fields.ts';
import { findPublicResource } from '../files/public-keys.ts';
import type { RaftRequest } from '../files/raft-requests.ts';
import type { IsServerName } from '../files/server-names.ts';
import { isBookkeepingKey, type KeyWrite } from '../transport/key-write.ts';

/** Kubernetes supports up to 5,000 nodes. */
const maxTracked = { writers: 1000, keys: 5000, nodes: 20_000 };
const maxReported = { writers: 100, writersWithKeys: 10, keys: 5, nodes: 1000 };
/** When there are too many rows, this share of those that remain is for the sums of the light ones. */
const mergedShare = 0.2;

type RowSubject = { readonly scope: KeyScope; readonly publicResource: string };
type WriterTotals = Count &
  RowSubject & {
    readonly writer: string | undefined;
    owner: string | undefined;
    readonly keys: Map<string, { writes: number; bytes: number }>;
  };
type ParsedKey = RowSubject & { readonly key: string };
type Count = { puts: number; deletes: number; bytes: number };

/** Observes the writes in the WAL. A value is valid only during the call. `changedAt` is in epoch seconds. */
export type WalListener = {
  readonly onWrite: (key: string, scope: KeyScope, write: KeyWrite, changedAt?: number) => void;
  /** Called when some writes were not reported. */
  readonly onMissed: () => void;
};

type WriteCounterOptions = {
  readonly skipNodes?: boolean | undefined;
  readonly isServerName?: IsServerName | undefined;
};

/** Adds up writes between two samples. */
export function createWriteCounter({ skipNodes = false, isServerName }: WriteCounterOptions = {}) {
  const findAuthor = createAuthorFinder(isServerName);
  const rows = new Map<string, WriterTotals>();
  /** Most keys are written repeatedly. The cache also lets samples share one copy of each key string. */
  const keyCache = new Map<string, ParsedKey>();
  const nodes = new Map<string, NodeSample>();
  let others: Count = { puts: 0, deletes: 0, bytes: 0 };

  const parseCached = (key: string): ParsedKey => {
    const cached = keyCache.get(key);
    if (cached !== undefined) return cached;
    if (keyCache.size >= maxTracked.keys) keyCache.clear();
    const scope = parseKeyScope(key);
    const parsed = { key, scope, publicResource: scope.kubernetes ? scope.resource : findPublicResource(key) };
    keyCache.set(key, parsed);
    return parsed;
  };

  const getRow = (
    { scope, publicResource }: RowSubject,
    writer: string | undefined,
    owner: string | undefined,
  ): WriterTotals => {
    const id = `${scope.resource}\n${scope.namespace ?? ''}\n${writer ?? ''}`;
    const row = rows.getOrInsertComputed(id, () => ({
      scope,
      publicResource,
      writer,
      owner,
      puts: 0,
      deletes: 0,
      bytes: 0,
      keys: new Map(),
    }));
    row.owner = findCommonOwner(row.owner, owner);
    return row;
  };

  /** Keeps the heaviest rows, and merges the others across namespaces, where light rows can add up to a top writer. */
  const shrinkRows = (size: number) => {
    if (rows.size <= size) return;
    const heaviest = size - Math.round(size * mergedShare);
    const light = sortByWeight(rows).slice(heaviest);
    for (const [id] of light) rows.delete(id);
    for (const [, row] of light) {
      const scope = row.scope.namespace === undefined ? row.scope : { ...row.scope, namespace: otherNamespaces };
      const merged = getRow({ ...row, scope }, row.writer, row.owner);
      addCount(merged, row);
      for (const [key, { writes, bytes }] of row.keys) addKey(merged, key, writes, bytes);
    }
    for (const [id, row] of sortByWeight(rows).slice(size)) {
      addCount(others, row);
      rows.delete(id);
    }
  };

  const addWrite = (write: KeyWrite, user: string | undefined, listener: WalListener | undefined, weight: number) => {
    const parsed = parseCached(formatKey(maskKey(write.key)));
    const { key, scope } = parsed;
    // Otherwise etcdoc would be the main writer of a quiet cluster.
    if (isBookkeepingKey(key)) return;
    const { writer, owner, changedAt } = findAuthor(write, scope, user);
    if (scope.resource === 'nodes' && !skipNodes) addNode(key, write);
    listener?.onWrite(key, scope, write, changedAt);
    if (weight === 0) return;
    if (rows.size >= maxTracked.writers) shrinkRows(maxTracked.writers / 2);
    const row = getRow(parsed, writer, owner);
    const bytes = weight * write.bytes;
    row.bytes += bytes;
    if (write.kind === 'put') row.puts += weight;
    else row.deletes += weight;
    addKey(row, key, weight, bytes);
  };

  const addNode = (key: string, write: KeyWrite) => {
    const found = write.kind === 'delete' ? ({ state: 'deleted' } as const) : readCordon(write.value);
    const name = key.slice(key.lastIndexOf('/') + 1);
    if (found !== undefined && (nodes.size < maxTracked.nodes || nodes.has(name))) nodes.set(name, { name, ...found });
  };

  return {
    /** In a sample, the request stands for `weight` requests. With 0, only the listener sees it. */
    add: ({ writes, user }: RaftRequest, listener?: WalListener, weight = 1) => {
      for (const write of writes) addWrite(write, user, listener, weight);
    },
    /** Returns the totals since the last call, and resets them. Nodes that do not fit wait for the next call. */
    flush: () => {
      shrinkRows(maxReported.writers);
      const writers = sortByWeight(rows).map(([, row], rank) =>
        toWriterSample(row, rank < maxReported.writersWithKeys),
      );
      const written = [...nodes.values()].slice(0, maxReported.nodes);
      const totals = { writers, others, ...(written.length > 0 && { nodes: written }) };
      rows.clear();
      for (const { name } of written) nodes.delete(name);
      others = { puts: 0, deletes: 0, bytes: 0 };
      return totals;
    },
  };
}

function readCordon(value: Uint8Array): Omit<NodeSample, 'name'> | undefined {
  const node = parseNodeState(value);
  return node && (node.cordoned ? { state: 'cordoned', cordonedAt: node.cordonedAt } : { state: 'open' });
}

const maxKeyBytes = 1900;

/** A key can be as long as a request, so only its start is decoded. */
function formatKey(key: Uint8Array): string {
  if (key.length <= maxKeyBytes) return decodeUtf8(key);
  return `${decodeUtf8(key.subarray(0, maxKeyBytes))}... (${key.length} bytes)`;
}

const weigh = ({ puts, deletes, bytes }: WriteCount) => weighWrites(puts + deletes, bytes);

const sortByWeight = (rows: ReadonlyMap<string, WriterTotals>) => [...rows].sort(([, a], [, b]) => weigh(b) - weigh(a));

function addCount(to: Count, { puts, deletes, bytes }: WriteCount): void {
  to.puts += puts;
  to.deletes += deletes;
  to.bytes += bytes;
}

function addKey({ keys }: WriterTotals, key: string, writes: number, bytes: number): void {
  const written = keys.get(key);
  if (written !== undefined) {
    written.writes += writes;
    written.bytes += bytes;
  } else if (keys.size < maxKeysPerWriter) keys.set(key, { writes, bytes });
}

function toWriterSample(totals: WriterTotals, withKeys: boolean): WriterSample {
  const { scope, publicResource, writer, owner, puts, deletes, bytes, keys } = totals;
  const heaviest = [...(withKeys ? keys : [])]
    .map(([key, count]): WrittenKey => ({ key, ...count }))
    .sort((a, b) => b.writes - a.writes || b.bytes - a.bytes)
    .slice(0, maxReported.keys);
  const { resource, namespace } = scope;
  return {
    resource,
    ...(publicResource === resource ? {} : { publicResource }),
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
