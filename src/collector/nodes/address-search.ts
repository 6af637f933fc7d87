import { isLoopback } from '../../model/basics/loopback.ts';
import type { MemberSample } from '../../model/sample/sample.ts';
import { shorten } from '../../text/shorten.ts';
import { textOf } from '../etcd-files/fields.ts';
import { nodeAddressesOf } from '../etcd-files/node-objects.ts';
import { allNodes, nameInKey, type ReadValues } from './node-keys.ts';

export type SoughtMember = Pick<MemberSample, 'id' | 'name' | 'peerUrls' | 'clientUrls'>;

/** One pass through all nodes, for those that have the address of a member. */
export type AddressSearch = {
  readonly hosts: readonly string[];
  /** How many nodes there were. */
  readonly count: number;
  /** Monotonic ms. */
  readonly begunAt: number;
  /** The least time until the next one. */
  readonly pauseMs: number;
  /** The key at which it goes on; undefined when it has ended. */
  readonly next: Uint8Array | undefined;
  readonly pages: number;
  readonly matches: readonly { readonly host: string; readonly node: string }[];
  /** Why what it has found does not count. */
  readonly problem?: string | undefined;
};

/** A node with many images has some tens of kB, and an answer may have 4 MiB. */
export const pageSize = 25;
export const mostNodes = 1000;
const tooMany = `clusters with more than ${mostNodes} nodes are not searched by address`;
/** The first look may be the only one. Later ones read one page each, so that they are no burst of reads. */
const atFirst = { pages: 8, ms: 1000 };
const pause = { leastMs: 5000, mostMs: 3_600_000 };

/** The hosts in the URLs of a member that can tell its node: not loopback, and not those of another member too. */
export function ownHostsOf(member: SoughtMember, all: readonly SoughtMember[]): string[] {
  const others = all.filter(({ id }) => id !== member.id).flatMap(hostsOf);
  return hostsOf(member).filter((host) => host !== '' && !isLoopback(host) && !others.includes(host));
}

type Sought = { readonly prefix: string; readonly count: number; readonly hosts: readonly string[] };

/** Goes on with a search, or begins one when it is due: ever more seldom while nodes come and go, and else once an hour. */
export async function searchOn(
  read: ReadValues,
  { prefix, count, hosts }: Sought,
  before: AddressSearch | undefined,
  now: number,
): Promise<AddressSearch> {
  const isSame = before !== undefined && hosts.every((host) => before.hosts.includes(host));
  if (isSame && before.next !== undefined) return nextPage(read, prefix, before);
  if (isSame && now - before.begunAt < (count === before.count ? pause.mostMs : before.pauseMs)) return before;
  const pauseMs = isSame ? Math.min(2 * before.pauseMs, pause.mostMs) : pause.leastMs;
  let search: AddressSearch = {
    hosts,
    count,
    begunAt: now,
    pauseMs,
    next: allNodes(prefix).key,
    pages: 0,
    matches: [],
  };
  if (count > mostNodes) return { ...search, next: undefined, problem: tooMany };
  const until = performance.now() + atFirst.ms;
  do search = await nextPage(read, prefix, search);
  while (
    before === undefined &&
    search.next !== undefined &&
    search.pages < atFirst.pages &&
    performance.now() < until
  );
  return search;
}

/** The one node that has any of these hosts, or why there is none. */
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

async function nextPage(read: ReadValues, prefix: string, search: AddressSearch): Promise<AddressSearch> {
  if (search.pages * pageSize >= mostNodes) return { ...search, next: undefined, problem: tooMany };
  const all = allNodes(prefix);
  const { kvs, more } = await read({ ...all, key: search.next ?? all.key, limit: pageSize });
  const matches = [...search.matches];
  let next: Uint8Array | undefined;
  for (const { key, value } of kvs.slice(0, pageSize)) {
    const addresses = nodeAddressesOf(value)?.map(asHost);
    if (addresses === undefined)
      return { ...search, next: undefined, problem: 'node addresses are encrypted or unreadable' };
    const node = shorten(nameInKey(textOf(key)));
    for (const host of search.hosts) if (addresses.includes(host)) matches.push({ host, node });
    if (more) next = Uint8Array.from([...key, 0]);
  }
  return { ...search, next, pages: search.pages + 1, matches };
}

const hostsOf = ({ peerUrls, clientUrls }: SoughtMember): string[] => [
  ...new Set([...peerUrls, ...clientUrls].map((url) => URL.parse(url)?.hostname ?? '')),
];

/** An address as a URL has it: in lower case, and one of IPv6 in brackets and in its short form. */
const asHost = (address: string): string | undefined =>
  URL.parse(`http://${address.includes(':') ? `[${address}]` : address}`)?.hostname;
