import { readRevision, readStoredKey } from '../../../etcd/files/database-entries.ts';
import { parseKeyScope } from '../../../etcd/files/keys.ts';
import { decodeUtf8 } from '../../../etcd/files/protobuf-fields.ts';
import { otherNamespaces } from '../../../model/sample/writes-sample.ts';
import type { DatabaseSummary } from '../../../model/stored/database.ts';
import { maskKey } from '../../../text/key-mask.ts';
import { shorten } from '../../../util/shorten.ts';
import { createKeyHashTable } from './key-hash-table.ts';

/** The length of the lists of most revised and largest keys. */
const maxTopKeys = 10;

type KeyStats = Pick<DatabaseSummary, 'revision' | 'revisions' | 'keys' | 'places' | 'mostRevised' | 'largest'>;

/** Accumulates the `key` bucket in revision order. Only the sizes of values are read. */
export function createKeyStats(limits = maxScopes) {
  const table = createKeyHashTable();
  const scopes = createScopeTable(limits);
  const mostRevised = createTopKeys(maxTopKeys);
  const largest = createTopKeys(maxTopKeys);
  let [revision, revisions, liveKeys] = [0, 0, 0];
  /** `etcdutl snapshot restore --bump-revision` writes an empty revision, which etcd counts as a nameless key. */
  let hasNameless = false;

  return {
    add: (revisionKey: Buffer, value: Buffer): void => {
      const parsed = readRevision(revisionKey);
      if (parsed === undefined) return;
      revision = Math.max(revision, parsed.revision);
      revisions += 1;
      hasNameless ||= value.length === 0;
      const key = readStoredKey(value);
      if (key === undefined) return;
      const bytes = revisionKey.length + value.length;
      const slot = table.add(key);
      const { revisions: counts, newestBytes, tag: scopeIds } = table.columns();
      const scopeId = (slot === undefined ? undefined : scopeIds[slot]) || scopes.getId(key);
      const totals = scopes.getTotals(scopeId);
      totals.revisions += 1;
      totals.bytes += bytes;
      largest.offer(key, bytes);
      if (slot === undefined) return;
      const previousBytes = newestBytes[slot] ?? 0;
      const currentBytes = parsed.isTombstone ? 0 : bytes;
      const change = Math.sign(currentBytes) - Math.sign(previousBytes);
      scopeIds[slot] = scopeId;
      newestBytes[slot] = currentBytes;
      totals.newestBytes += currentBytes - previousBytes;
      totals.keys += change;
      liveKeys += change;
      mostRevised.offer(key, counts[slot] ?? 0);
    },
    result: (): KeyStats => ({
      revision,
      revisions,
      keys: table.isFull() ? undefined : liveKeys + Number(hasNameless),
      places: scopes.list(!table.isFull()),
      mostRevised: mostRevised.list().filter(({ value }) => value > 1),
      largest: largest.list(),
    }),
  };
}

/** Tracks the `length` keys with the highest values in bounded memory. */
function createTopKeys(length: number) {
  const values = new Map<string, number>();
  /** The value that a key must exceed once the list is full. */
  let threshold = 0;
  const list = () => [...values].map(([key, value]) => ({ key, value })).toSorted((a, b) => b.value - a.value);
  return {
    /** Only the highest value of each key counts. */
    offer: (key: Uint8Array, value: number) => {
      if (value <= threshold) return;
      const name = shorten(decodeUtf8(maskKey(key)));
      values.set(name, Math.max(value, values.get(name) ?? 0));
      if (values.size < length) return;
      const last = list()[length];
      if (last !== undefined) values.delete(last.key);
      threshold = Math.min(...values.values());
    },
    list,
  };
}

type ScopeTotals = {
  readonly resource: string;
  readonly namespace: string | undefined;
  keys: number;
  revisions: number;
  bytes: number;
  newestBytes: number;
};

/** Keys that are not paths can each have a different prefix. A cluster has a scope per resource in each namespace. */
const maxScopes = { resources: 20_000, namespaced: 50_000 };

/** Totals by resource and namespace. IDs start at 1. A namespace beyond the limit still counts for its resource. */
function createScopeTable(limits: typeof maxScopes) {
  const ids = new Map<string, number>();
  const others = createScopeTotals('(others)', undefined);
  const scopes = [others];
  const counts = { resources: 1, namespaced: 0 };

  const getScopeId = (resource: string, namespace: string | undefined): number => {
    const name = `${resource}\n${namespace ?? ''}`;
    const existing = ids.get(name);
    if (existing !== undefined) return existing;
    const kind = namespace === undefined || namespace === otherNamespaces ? 'resources' : 'namespaced';
    if (counts[kind] >= limits[kind]) return kind === 'namespaced' ? getScopeId(resource, otherNamespaces) : 1;
    counts[kind] += 1;
    const scopeId = scopes.push(createScopeTotals(shorten(resource), namespace && shorten(namespace)));
    ids.set(name, scopeId);
    return scopeId;
  };

  return {
    getId: (key: Uint8Array) => {
      const { resource, namespace } = parseKeyScope(decodeUtf8(maskKey(key)));
      return getScopeId(resource, namespace);
    },
    getTotals: (scopeId: number) => scopes[scopeId - 1] ?? others,
    list: (areKeysKnown: boolean) =>
      scopes
        .filter(({ revisions }) => revisions > 0)
        .map((totals) => ({ ...totals, keys: areKeysKnown ? totals.keys : undefined }))
        .toSorted((a, b) => b.bytes - a.bytes),
  };
}

function createScopeTotals(resource: string, namespace: string | undefined): ScopeTotals {
  return { resource, namespace, keys: 0, revisions: 0, bytes: 0, newestBytes: 0 };
}
