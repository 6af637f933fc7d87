import { isLoopback } from '../../model/basics/loopback.ts';
import type { MemberSample } from '../../model/sample/sample.ts';
import { shorten } from '../../text/shorten.ts';
import { textOf } from '../etcd-files/fields.ts';
import { nodeAddressesOf } from '../etcd-files/node-objects.ts';
import { allNodes, nameInKey, type ReadValues } from './node-keys.ts';

export type SoughtMember = Pick<MemberSample, 'id' | 'name' | 'peerUrls' | 'clientUrls'>;

/** A paginated scan of all nodes for the addresses of members. */
export type AddressSearch = {
  readonly hosts: readonly string[];
  /** The number of nodes when the search started. */
  readonly count: number;
  /** Monotonic ms. */
  readonly begunAt: number;
  /** Minimum time until the next search. */
  readonly pauseMs: number;
  /** The key to continue from, or undefined once the search has finished. */
  readonly next: Uint8Array | undefined;
  readonly pages: number;
  readonly matches: readonly { readonly host: string; readonly node: string }[];
  /** Why the result is unusable. */
  readonly problem?: string | undefined;
};

/** A node with many images takes tens of kB, and a response is limited to 4 MiB. */
export const pageSize = 25;
export const mostNodes = 1000;
const tooManyNodes = `clusters with more than ${mostNodes} nodes are not searched by address`;
/** The first sample can be the only one. Later samples read one page each, to avoid a burst of reads. */
const initialBudget = { pages: 8, ms: 1000 };
const backoff = { leastMs: 5000, mostMs: 3_600_000 };

/** Lists the hosts in a member's URLs that can identify its node, so neither loopback nor shared ones. */
export function ownHostsOf(member: SoughtMember, members: readonly SoughtMember[]): string[] {
  const others = members.filter(({ id }) => id !== member.id).flatMap(listHosts);
  return listHosts(member).filter((host) => host !== '' && !isLoopback(host) && !others.includes(host));
}

type SearchQuery = { readonly prefix: string; readonly count: number; readonly hosts: readonly string[] };

/** Continues a search, or starts one if it is due: with backoff while the node count changes, otherwise hourly. */
export async function searchOn(
  read: ReadValues,
  { prefix, count, hosts }: SearchQuery,
  last: AddressSearch | undefined,
  now: number,
): Promise<AddressSearch> {
  const isSame = last !== undefined && hosts.every((host) => last.hosts.includes(host));
  if (isSame && last.next !== undefined) return readNextPage(read, prefix, last);
  if (isSame && now - last.begunAt < (count === last.count ? backoff.mostMs : last.pauseMs)) return last;
  const pauseMs = isSame ? Math.min(2 * last.pauseMs, backoff.mostMs) : backoff.leastMs;
  const next = allNodes(prefix).key;
  let search: AddressSearch = { hosts, count, begunAt: now, pauseMs, next, pages: 0, matches: [] };
  if (count > mostNodes) return { ...search, next: undefined, problem: tooManyNodes };
  const deadline = performance.now() + initialBudget.ms;
  do search = await readNextPage(read, prefix, search);
  while (
    last === undefined &&
    search.next !== undefined &&
    search.pages < initialBudget.pages &&
    performance.now() < deadline
  );
  return search;
}

/** Returns the only node that has one of these hosts, or the reason why there is none. */
export function nodeAt(
  hosts: readonly string[],
  search: AddressSearch | undefined,
): { readonly name?: string; readonly why: string } {
  if (hosts.length === 0) return { why: 'it has no unique address to search for' };
  if (search === undefined || search.next !== undefined) return { why: 'the search by address is still running' };
  if (search.problem !== undefined) return { why: search.problem };
  const [name, ...others] = new Set(search.matches.flatMap(({ host, node }) => (hosts.includes(host) ? [node] : [])));
  if (others.length > 0) return { why: `${others.length + 1} nodes have its address` };
  return { ...(name !== undefined && { name }), why: 'no node has its address' };
}

async function readNextPage(read: ReadValues, prefix: string, search: AddressSearch): Promise<AddressSearch> {
  if (search.pages * pageSize >= mostNodes) return { ...search, next: undefined, problem: tooManyNodes };
  const range = allNodes(prefix);
  const { kvs, more } = await read({ ...range, key: search.next ?? range.key, limit: pageSize });
  const matches = [...search.matches];
  let next: Uint8Array | undefined;
  for (const { key, value } of kvs.slice(0, pageSize)) {
    const addresses = nodeAddressesOf(value)?.map(toUrlHost);
    if (addresses === undefined)
      return { ...search, next: undefined, problem: 'node addresses are encrypted or unreadable' };
    const node = shorten(nameInKey(textOf(key)));
    for (const host of search.hosts) if (addresses.includes(host)) matches.push({ host, node });
    if (more) next = Uint8Array.from([...key, 0]);
  }
  return { ...search, next, pages: search.pages + 1, matches };
}

const listHosts = ({ peerUrls, clientUrls }: SoughtMember): string[] => [
  ...new Set([...peerUrls, ...clientUrls].map((url) => URL.parse(url)?.hostname ?? '')),
];

/** Normalizes an address like a URL host: lowercase, with IPv6 compressed and in brackets. */
const toUrlHost = (address: string): string | undefined =>
  URL.parse(`http://${address.includes(':') ? `[${address}]` : address}`)?.hostname;
