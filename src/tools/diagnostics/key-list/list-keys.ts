import { setImmediate } from 'node:timers/promises';
import { escapeKey } from '../../../etcd/files/keys.ts';
import type { EtcdClient, KeyRecord } from '../../../etcd/transport/grpc/etcd-client.ts';
import { getNextKey, getPrefixEnd, unboundedKey } from '../../../etcd/transport/grpc/key-ranges.ts';
import { isDenied } from '../../../etcd/transport/grpc/rpc-errors.ts';
import type { KeyRange } from '../../../etcd/transport/grpc/rpcs.ts';
import { type FetchPage, walkRange } from '../../../etcd/transport/grpc/walk-range.ts';
import { etcdErrors } from '../../../model/core/etcd-errors.ts';
import type { ClusterView, MemberView } from '../../../model/view/view.ts';
import { createProgress, runToEnd } from '../../../system/progress.ts';
import { errorMessage } from '../../../text/errors.ts';
import { joinNames } from '../../../util/format.ts';
import { capitalize } from '../../../util/strings.ts';
import { createKeyTable, type KeyListQuery } from '../../inspect/keys/key-table.ts';
import type { KeyList, ListedKey } from '../../inspect/model/key-list.ts';
import { callAnyMember } from '../member-calls.ts';
import { createThrottle } from './throttle.ts';

type Cluster = {
  readonly view: ClusterView;
  readonly client: (memberId: string) => EtcdClient;
  readonly deadlineMs: number;
};

/** Sizes require the member to send the values. */
type KeyQuery = KeyListQuery & { readonly withSizes: boolean };

/** Reports the number of keys read so far for a sorted list, and undefined at the end. */
type OnCount = (keys: number | undefined) => void;

/** Twice the page size of kubectl, which also reads the values. */
const maxPageKeys = 1000;

/** Lists the keys at the latest revision from one member, preferably a follower. */
export async function listClusterKeys(cluster: Cluster, query: KeyQuery, onCount: OnCount): Promise<KeyList> {
  const context = { ...cluster, signal: new AbortController().signal };
  const attempts = callAnyMember(context, async function* (member, doubt) {
    yield createProgress(0, 1, member.label);
    return { member, ...(await startListing(cluster, member, query.prefixes, doubt)) };
  });
  const { member, revision, prefixes, notes, problem, probe } = await runToEnd(attempts);

  const throttle = await createThrottle(probe);
  const want = query.withSizes ? 'values' : 'keys';
  const fetchPage: FetchPage<KeyRecord> = (range) =>
    throttle(() => cluster.client(member.id).values({ ...range, revision, want }, cluster.deadlineMs));
  async function* fetchPages(): AsyncGenerator<readonly KeyRecord[]> {
    try {
      for (const prefix of prefixes)
        for (const range of toRanges(prefix, query.after)) yield* walkRange(fetchPage, range, maxPageKeys);
    } catch (error) {
      const isCompacted = etcdErrors.compacted.test(errorMessage(error));
      const reason = isCompacted ? `revision ${revision} was compacted meanwhile` : errorMessage(error);
      throw new Error(`${member.label}: ${reason}`, { cause: error });
    }
  }
  const fetched = readAhead(fetchPages());
  const pages = query.order === 'key' ? streamKeys(fetched, query) : sortKeys(fetched, query, onCount);
  return { source: member.label, revision: Number(revision), pages, notes, problem };
}

/** Returns the latest revision, the prefixes that the user can read, and a cheap read. Rejects if none is readable. */
async function startListing(
  { client, deadlineMs }: Cluster,
  member: MemberView,
  requested: KeyListQuery['prefixes'],
  doubt: string | undefined,
) {
  const fetchRevision = async (prefix: Uint8Array, { serializable = true } = {}) => {
    const key = prefix.length === 0 ? unboundedKey : prefix;
    return (await client(member.id).values({ key, limit: 0, want: 'count', serializable }, deadlineMs)).revision;
  };
  const results = await Promise.allSettled(requested.map((prefix) => fetchRevision(prefix)));
  const failures = results.flatMap((result) => (result.status === 'rejected' ? [result.reason] : []));
  const prefixes = requested.filter((_, index) => results[index]?.status === 'fulfilled');
  const [first] = prefixes;
  if (first === undefined || !failures.every(isDenied)) throw failures.find((error) => !isDenied(error)) ?? failures[0];
  const denied = requested.filter((prefix) => !prefixes.includes(prefix)).map(escapeKey);
  const denial = denied.length > 0 ? `this user is not allowed to read ${joinNames(denied)}` : undefined;
  // A user who can read only the prefix as it was typed has not asked for a Kubernetes resource.
  const isResourceRead = prefixes.some((prefix) => escapeKey(prefix).startsWith('/'));
  const notes = denial === undefined || isResourceRead ? [] : [`${capitalize(denial)}.`];
  const problem = doubt ?? (isResourceRead ? denial : undefined);
  const probe = () => fetchRevision(first, { serializable: doubt !== undefined });
  return { revision: await fetchRevision(first), prefixes, notes, problem, probe };
}

/** Returns the range of keys that have the prefix and sort after `after`, or no range if there can be none. */
function toRanges(prefix: Uint8Array, after: Uint8Array | undefined): KeyRange[] {
  const next = getNextKey(after ?? Buffer.alloc(0));
  const [key, end] = [Buffer.compare(next, prefix) > 0 ? next : prefix, getPrefixEnd(prefix)];
  return end === unboundedKey || Buffer.compare(key, end) < 0 ? [{ key, end }] : [];
}

type Pages = AsyncIterable<readonly KeyRecord[]>;

/** Lets the member prepare the next page while this one is printed. */
async function* readAhead(pages: AsyncIterator<readonly KeyRecord[]>): Pages {
  for (let page = await pages.next(); page.done !== true;) {
    const next = pages.next();
    // The caller can stop before this page is needed.
    next.catch(() => {});
    await setImmediate();
    yield page.value;
    page = await next;
  }
}

async function* streamKeys(pages: Pages, { withSizes }: KeyQuery): AsyncGenerator<readonly ListedKey[]> {
  for await (const page of pages)
    yield page.map(({ key, value, version, modRevision }) => ({
      key: escapeKey(key),
      size: withSizes ? value.length : undefined,
      writes: Number(version),
      revision: Number(modRevision),
    }));
}

/** Sorts on the client, because etcd would load all values at once to sort them. */
async function* sortKeys(pages: Pages, { order, withSizes }: KeyQuery, onCount: OnCount) {
  const table = createKeyTable();
  let keys = 0;
  try {
    for await (const page of pages) {
      for (const { key, value, version, modRevision } of page) {
        const row = table.add(key);
        table.set(row, 'size', value.length);
        table.set(row, 'writes', Number(version));
        table.set(row, 'revision', Number(modRevision));
      }
      keys += page.length;
      onCount(keys);
    }
  } finally {
    onCount(undefined);
  }
  yield* table.sorted(order, withSizes ? ['size', 'writes', 'revision'] : ['writes', 'revision']);
}
