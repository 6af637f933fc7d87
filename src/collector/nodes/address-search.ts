import { parseNodeAddresses } from '../../etcd/files/kubernetes-objects.ts';
import { maxScannedNodes } from '../../model/sample/kubernetes-sample.ts';
import type { MemberSample } from '../../model/sample/sample.ts';
import { isLoopback } from '../../util/address.ts';
import { hourMs } from '../../util/time.ts';
import { decodeObjectName, type ReadValues, toNodeRange } from './node-keys.ts';

export type MemberAddresses = Pick<MemberSample, 'id' | 'name' | 'peerUrls' | 'clientUrls'>;

/** A paginated scan of all nodes for the addresses of members. */
export type AddressSearch = {
  readonly hosts: readonly string[];
  readonly nodeCount: number;
  /** Monotonic ms. */
  readonly startedAt: number;
  /** Minimum time until the next search. */
  readonly pauseMs: number;
  /** The key to continue from, or undefined once the search has finished. */
  readonly nextKey: Uint8Array | undefined;
  readonly pages: number;
  readonly matches: readonly { readonly host: string; readonly node: string }[];
  /** Why the result is unusable. */
  readonly problem?: string | undefined;
};

/** A node with many images takes tens of kB, and a response is limited to 4 MiB. */
export const nodesPerPage = 25;
const tooManyNodes = `clusters with more than ${maxScannedNodes} nodes are not searched by address`;
/** The first sample reads several pages, for one-shot commands. Later ones read one each, to avoid bursts. */
const initialBudget = { pages: 8, ms: 1000 };
const backoff = { minMs: 5000, maxMs: hourMs };

/** Lists the hosts in a member's URLs that can identify its node. Loopback and shared hosts cannot. */
export function listUniqueHosts(member: MemberAddresses, members: readonly MemberAddresses[]): string[] {
  const others = members.filter(({ id }) => id !== member.id).flatMap(listHosts);
  return listHosts(member).filter((host) => host !== '' && !isLoopback(host) && !others.includes(host));
}

type SearchQuery = { readonly prefix: string; readonly nodeCount: number; readonly hosts: readonly string[] };

/** Continues a search, or starts one if it is due: with backoff while the node count changes, otherwise hourly. */
export async function advanceAddressSearch(
  read: ReadValues,
  { prefix, nodeCount, hosts }: SearchQuery,
  last: AddressSearch | undefined,
  now: number,
): Promise<AddressSearch> {
  const hasSameHosts = last !== undefined && hosts.every((host) => last.hosts.includes(host));
  if (hasSameHosts && last.nextKey !== undefined) return readNextPage(read, prefix, last);
  if (hasSameHosts && now - last.startedAt < (nodeCount === last.nodeCount ? backoff.maxMs : last.pauseMs)) return last;
  const pauseMs = hasSameHosts ? Math.min(2 * last.pauseMs, backoff.maxMs) : backoff.minMs;
  const nextKey = toNodeRange(prefix).key;
  let search: AddressSearch = { hosts, nodeCount, startedAt: now, pauseMs, nextKey, pages: 0, matches: [] };
  if (nodeCount > maxScannedNodes) return { ...search, nextKey: undefined, problem: tooManyNodes };
  const deadline = performance.now() + initialBudget.ms;
  const hasBudget = () => last === undefined && search.pages < initialBudget.pages && performance.now() < deadline;
  do search = await readNextPage(read, prefix, search);
  while (search.nextKey !== undefined && hasBudget());
  return search;
}

/** Returns the only node that has one of these hosts, or the reason why there is none. */
export function findNodeByAddress(
  hosts: readonly string[],
  search: AddressSearch | undefined,
): { readonly name?: string; readonly reason: string } {
  if (hosts.length === 0) return { reason: 'it has no unique address to search for' };
  if (search === undefined || search.nextKey !== undefined) return { reason: 'the search by address is still running' };
  if (search.problem !== undefined) return { reason: search.problem };
  const [name, ...others] = new Set(search.matches.flatMap(({ host, node }) => (hosts.includes(host) ? [node] : [])));
  if (others.length > 0) return { reason: `${others.length + 1} nodes have its address` };
  return { ...(name !== undefined && { name }), reason: 'no node has its address' };
}

async function readNextPage(read: ReadValues, prefix: string, search: AddressSearch): Promise<AddressSearch> {
  if (search.pages * nodesPerPage >= maxScannedNodes) return { ...search, nextKey: undefined, problem: tooManyNodes };
  const range = toNodeRange(prefix);
  const { kvs, more } = await read({ ...range, key: search.nextKey ?? range.key, limit: nodesPerPage });
  const matches = [...search.matches];
  let nextKey: Uint8Array | undefined;
  for (const { key, value } of kvs.slice(0, nodesPerPage)) {
    const addresses = parseNodeAddresses(value)?.map(toUrlHost);
    if (addresses === undefined)
      return { ...search, nextKey: undefined, problem: 'node addresses are encrypted or unreadable' };
    const node = decodeObjectName(key);
    for (const host of search.hosts) if (addresses.includes(host)) matches.push({ host, node });
    if (more) nextKey = Uint8Array.from([...key, 0]);
  }
  return { ...search, nextKey, pages: search.pages + 1, matches };
}

const listHosts = ({ peerUrls, clientUrls }: MemberAddresses): string[] => [
  ...new Set([...peerUrls, ...clientUrls].map((url) => URL.parse(url)?.hostname ?? '')),
];

/** Normalizes an address like a URL host: lowercase, with IPv6 compressed and in brackets. */
const toUrlHost = (address: string): string | undefined =>
  URL.parse(`http://${address.includes(':') ? `[${address}]` : address}`)?.hostname;
