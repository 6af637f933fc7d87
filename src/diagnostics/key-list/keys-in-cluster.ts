import { keyText } from '../../collector/etcd-files/key-text.ts';
import type { KeyValue } from '../../collector/wire/grpc/answers.ts';
import type { EtcdClient } from '../../collector/wire/grpc/etcd-client.ts';
import { after as behindAll, everything } from '../../collector/wire/grpc/key-ranges.ts';
import { isDenied } from '../../collector/wire/grpc/rpc-error-text.ts';
import type { KeyRange } from '../../collector/wire/grpc/rpcs.ts';
import { createKeyTable } from '../../inspect/keys/key-table.ts';
import type { WantedKeys } from '../../inspect/keys/wanted-keys.ts';
import { joinNames } from '../../model/basics/format.ts';
import type { KeyList, ListedKey } from '../../model/files/key-list.ts';
import type { ClusterView, MemberView } from '../../model/view/view.ts';
import { errorMessage } from '../../text/errors.ts';
import { anyMember } from '../any-member.ts';
import { progress } from '../diagnostic.ts';
import { createPace } from './pace.ts';
import { type AskPage, walkRange } from './walk-range.ts';

type Cluster = {
  readonly view: ClusterView;
  readonly client: (memberId: string) => EtcdClient;
  readonly deadlineMs: number;
};

/** For sizes the member has to send the values. */
type Wanted = WantedKeys & { readonly withSizes: boolean };

/** Is told how many keys were read for a sorted list, and undefined at the end. */
type OnCount = (keys: number | undefined) => void;

/** The keys of a running cluster at its newest revision, from one member: a follower if there is one. */
export async function keysInCluster(cluster: Cluster, wanted: Wanted, counted: OnCount): Promise<KeyList> {
  const asking = anyMember({ view: cluster.view, signal: new AbortController().signal }, async function* (member) {
    yield progress(0, 1, member.label);
    return { member, ...(await begin(cluster, member, wanted.prefixes)) };
  });
  let step = await asking.next();
  while (step.done !== true) step = await asking.next();
  const { member, revision, prefixes, notes } = step.value;

  const paced = createPace();
  const want = wanted.withSizes ? 'sizes' : 'keys';
  const ask: AskPage<KeyValue> = (range) =>
    paced(() => cluster.client(member.id).values({ ...range, revision, want }, cluster.deadlineMs));
  async function* found(): AsyncGenerator<readonly KeyValue[]> {
    try {
      for (const prefix of prefixes) for (const range of rangeOf(prefix, wanted.after)) yield* walkRange(ask, range);
    } catch (error) {
      const isCompacted = /has been compacted/.test(errorMessage(error));
      const why = isCompacted ? `revision ${revision} was compacted meanwhile` : errorMessage(error);
      throw new Error(`${member.label}: ${why}`, { cause: error });
    }
  }
  const pages = wanted.order === 'key' ? asTheyCome(found(), wanted) : sorted(found(), wanted, counted);
  return { source: member.label, revision: Number(revision), pages, notes };
}

/** The newest revision, and those of the prefixes that the user may read. Rejects when that is none of them. */
async function begin({ client, deadlineMs }: Cluster, member: MemberView, wanted: WantedKeys['prefixes']) {
  const revisionAt = async (prefix: Uint8Array, serializable: boolean) => {
    const key = prefix.length === 0 ? everything : prefix;
    return (await client(member.id).values({ key, limit: 0, want: 'count', serializable }, deadlineMs)).revision;
  };
  const own = await Promise.allSettled(wanted.map((prefix) => revisionAt(prefix, true)));
  const failures = own.flatMap((one) => (one.status === 'rejected' ? [one.reason] : []));
  const prefixes = wanted.filter((_, at) => own[at]?.status === 'fulfilled');
  const [first] = prefixes;
  if (first === undefined || !failures.every(isDenied)) throw failures.find((one) => !isDenied(one)) ?? failures[0];
  const denied = wanted.filter((prefix) => !prefixes.includes(prefix)).map(keyText);
  const newest = await revisionAt(first, false).catch(() => undefined);
  const notes = [
    ...(denied.length > 0 ? [`This user is not allowed to read ${joinNames(denied)}.`] : []),
    ...(newest === undefined ? [`No leader has confirmed that ${member.label} has the newest keys.`] : []),
  ];
  return { revision: newest ?? (await revisionAt(first, true)), prefixes, notes };
}

/** The keys that begin so and come after a key: one range, or none. */
function rangeOf(prefix: Uint8Array, after: Uint8Array | undefined): KeyRange[] {
  const next = Buffer.concat([after ?? Buffer.alloc(0), Buffer.of(0)]);
  const [key, end] = [Buffer.compare(next, prefix) > 0 ? next : prefix, behindAll(prefix)];
  return end === everything || Buffer.compare(key, end) < 0 ? [{ key, end }] : [];
}

type Pages = AsyncIterable<readonly KeyValue[]>;

async function* asTheyCome(pages: Pages, { withSizes }: Wanted): AsyncGenerator<readonly ListedKey[]> {
  for await (const page of pages)
    yield page.map(({ key, value, version, modRevision }) => ({
      key: keyText(key),
      size: withSizes ? value.length : undefined,
      writes: Number(version),
      revision: Number(modRevision),
    }));
}

/** etcd would read all values at once to sort them. */
async function* sorted(pages: Pages, { order, withSizes }: Wanted, counted: OnCount) {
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
      counted(keys);
    }
  } finally {
    counted(undefined);
  }
  yield* table.sorted(order, withSizes ? ['size', 'writes', 'revision'] : ['writes', 'revision'], false);
}
