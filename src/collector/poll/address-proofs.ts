import { advertisesLoopback } from '../../model/checks/advertised.ts';
import { isLearner, seesLeader, tellsNothing } from '../../model/sample/access.ts';
import type { MetricSet } from '../../model/sample/metric-set.ts';
import type { MemberSample } from '../../model/sample/sample.ts';
import type { Scraper } from '../metrics/scrape.ts';
import { againWhenClosed } from '../wire/another-try.ts';
import { endpointKey } from '../wire/endpoint.ts';
import type { EtcdClient } from '../wire/grpc/etcd-client.ts';
import { isDenied } from '../wire/grpc/rpc-error-text.ts';
import { ownAddressesOf } from '../wire/member-addresses.ts';
import { serverIdOf, usualPagesAt } from './given-metrics.ts';

/** How members are asked: at any endpoint, and where one of them answers. */
export type Clients = {
  readonly client: (endpoint: string) => EtcdClient;
  readonly clientOf: (id: string) => EtcdClient | undefined;
};

/** What reads metrics pages, and the URLs that were given. */
export type PageSources = { readonly scraper: Scraper; readonly urls: readonly string[] };

const withinMs = 1_000;

/** Whether a read through the leader works although too few voters answer us: then silent ones take part in it. */
export async function worksWithSilent(members: readonly MemberSample[], { clientOf }: Clients): Promise<boolean> {
  const voters = members.filter((one) => !isLearner(one));
  if (voters.filter((one) => !tellsNothing(one)).length > voters.length / 2) return false;
  const [reader] = voters.flatMap((one) => (seesLeader(one) === true ? (clientOf(one.id) ?? []) : []));
  // etcd checks the permission after the leader has confirmed itself.
  return (await reader?.read('linearizable', withinMs).then(() => true, isDenied)) ?? false;
}

/** Whether the member list leads from here not even to the members that answer: then it says nothing that `silent` does not answer there. */
export async function listMisleads(
  silent: MemberSample,
  members: readonly MemberSample[],
  { client }: Clients,
): Promise<boolean> {
  const answering = members.filter(({ status }) => status !== undefined);
  if (answering.length === 0) return false;
  if (ownAddressesOf(silent, members).length === 0) return true;
  const alike = advertisesLoopback(silent) ? answering.filter(advertisesLoopback) : answering;
  const own = alike.flatMap((one) => ownAddressesOf(one, members).map((address) => ({ one, address })));
  if (own.some(({ one, address }) => endpointKey(address) === endpointKey(one.endpoint))) return false;
  const tries = own.map(async ({ one, address }) => {
    if ((await client(address).status(withinMs)).from.memberId !== one.id) throw new Error('another member');
  });
  return Promise.any(tries).then(
    () => false,
    () => true,
  );
}

/** The first metrics page of any of these members that can be read; none when there is none. */
export function readAnyPage(members: readonly MemberSample[], { scraper, urls }: PageSources): Promise<MetricSet[]> {
  const usual = members.flatMap(({ status, endpoint }) => (status === undefined ? [] : usualPagesAt(endpoint)));
  const reads = [...new Set([...urls, ...usual])].map(async (url) => {
    const { set } = await againWhenClosed(() => scraper.scrape(url, withinMs));
    if (!members.some(({ id, status }) => status && id === serverIdOf(set))) throw new Error('another member');
    return [set];
  });
  return Promise.any(reads).catch(() => []);
}
