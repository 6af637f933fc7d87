import {
  findCommonOwner,
  maxKeysPerWriter,
  type NodeSample,
  type WriteCount,
  type WriterSample,
  type WrittenKey,
  weighWrites,
} from '../../model/sample/writes-sample.ts';
import { shorten } from '../../text/shorten.ts';
import { createAuthorFinder } from '../etcd-files/authorship.ts';
import { type KeyScope, parseKeyScope } from '../etcd-files/keys.ts';
import { parseNodeState } from '../etcd-files/kubernetes-objects.ts';
import { decodeUtf8 } from '../etcd-files/protobuf-fields.ts';
import type { RaftRequest } from '../etcd-files/raft-requests.ts';
import type { IsServerName } from '../etcd-files/server-names.ts';
import type { KeyWrite } from '../transport/key-write.ts';

const maxTracked = { writers: 500, keys: 5000, nodes: 1000 };
const maxReported = { writers: 100, writersWithKeys: 10, keys: 5 };

type WriterTotals = Count & {
  readonly scope: KeyScope;
  readonly writer: string | undefined;
  owner: string | undefined;
  readonly keys: Map<string, { writes: number; bytes: number }>;
};
type ParsedKey = { readonly key: string; readonly scope: KeyScope };
type Count = { puts: number; deletes: number; bytes: number };

/** Observes the writes in the WAL. A value is valid only during the call. */
export type WalListener = {
  readonly onWrite: (key: string, scope: KeyScope, write: KeyWrite) => void;
  /** Called when some writes were not reported. */
  readonly onMissed: () => void;
};

/** Adds up writes between two samples. */
export function createWriteCounter(skipNodes = false, isServerName?: IsServerName) {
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
    const parsed = { key, scope: parseKeyScope(key) };
    keyCache.set(key, parsed);
    return parsed;
  };

  const getRow = (scope: KeyScope, writer: string | undefined, owner: string | undefined): WriterTotals | undefined => {
    const id = `${scope.resource}\n${scope.namespace ?? ''}\n${writer ?? ''}`;
    const cached = rows.get(id);
    if (cached !== undefined || rows.size >= maxTracked.writers) return cached;
    const row = { scope, writer, owner, puts: 0, deletes: 0, bytes: 0, keys: new Map() };
    rows.set(id, row);
    return row;
  };

  const addWrite = (write: KeyWrite, user: string | undefined, listener: WalListener | undefined, weight: number) => {
    const { key, scope } = parseCached(formatKey(write.key));
    const { writer, owner } = findAuthor(write, scope, user);
    if (scope.resource === 'nodes' && !skipNodes) addNode(key, write);
    listener?.onWrite(key, scope, write);
    const row = getRow(scope, writer, owner);
    const count = row ?? others;
    const bytes = weight * write.bytes;
    count.bytes += bytes;
    if (write.kind === 'put') count.puts += weight;
    else count.deletes += weight;
    if (row === undefined) return;
    row.owner = findCommonOwner(row.owner, owner);
    const written = row.keys.get(key);
    if (written !== undefined) {
      written.writes += weight;
      written.bytes += bytes;
    } else if (row.keys.size < maxKeysPerWriter) row.keys.set(key, { writes: weight, bytes });
  };

  const addNode = (key: string, write: KeyWrite) => {
    const found = write.kind === 'delete' ? ({ state: 'deleted' } as const) : readCordon(write.value);
    const name = key.slice(key.lastIndexOf('/') + 1);
    if (found !== undefined && nodes.size < maxTracked.nodes) nodes.set(name, { name, ...found });
  };

  return {
    /** In a sample, the request stands for `weight` requests. */
    add: ({ writes, user }: RaftRequest, listener?: WalListener, weight = 1) => {
      for (const write of writes) addWrite(write, user, listener, weight);
    },
    /** Returns the totals since the last call, and resets them. */
    flush: () => {
      const sorted = [...rows.values()].sort((a, b) => weigh(b) - weigh(a));
      for (const { puts, deletes, bytes } of sorted.slice(maxReported.writers)) {
        others.puts += puts;
        others.deletes += deletes;
        others.bytes += bytes;
      }
      const writers = sorted
        .slice(0, maxReported.writers)
        .map((row, rank) => toWriterSample(row, rank < maxReported.writersWithKeys));
      const written = [...nodes.values()];
      const totals = { writers, others, ...(written.length > 0 && { nodes: written }) };
      rows.clear();
      nodes.clear();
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

function toWriterSample(totals: WriterTotals, withKeys: boolean): WriterSample {
  const { scope, writer, owner, puts, deletes, bytes, keys } = totals;
  const heaviest = [...(withKeys ? keys : [])]
    .map(([key, count]): WrittenKey => ({ key, ...count }))
    .sort((a, b) => b.writes - a.writes || b.bytes - a.bytes)
    .slice(0, maxReported.keys);
  const { resource, namespace } = scope;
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
