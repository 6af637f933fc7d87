import type { Scraper } from '../../etcd/metrics/scrape.ts';
import { toSampleError } from '../../etcd/transport/etcd-error.ts';
import { collectMemberHosts } from '../../etcd/transport/member-addresses.ts';
import { findPageMemberId } from '../../model/sample/metric-set.ts';
import type { EndpointSample, MemberSample, SampleError } from '../../model/sample/sample.ts';
import { getRemainingMs } from '../../system/deadline.ts';

/** Maps configured metrics URLs to members by the ID on each page, so the order of the URLs does not matter. */
export type MetricsUrls = {
  /** Scrapes unidentified URLs. A failed one is retried after `retryMs`, or at once with `retryNow`. */
  readonly identify: (deadlineAt: number, options?: { readonly retryNow?: boolean }) => Promise<void>;
  /** Waits for the last call of `identify`, which ends by its deadline. */
  readonly waitForIdentification: () => Promise<unknown> | undefined;
  readonly listIdentified: () => { url: string; id: string }[];
  /** The URLs that could not be identified. */
  readonly listFailed: () => EndpointSample[];
  /** Returns a notice for each URL that none of these members uses. */
  readonly describeUnused: (members: readonly MemberSample[]) => string[];
  /** Lists a member's URLs, including pages on its hosts that have no member ID. */
  readonly listForMember: (id: string, hosts: ReadonlySet<string>) => string[];
  /** Guesses that a host serves its metrics like the first configured page, as Talos 1.14 does on port 2383. */
  readonly listLikeFirst: (endpoint: string) => string[];
  /** Lists the URLs on these hosts that have never been read, but could work later. */
  readonly listUnread: (hosts: ReadonlySet<string>) => string[];
};

const retryMs = 30_000;

export function createMetricsUrls(urls: readonly string[], scraper: Scraper): MetricsUrls {
  const owners = new Map<string, string | undefined>();
  const triedAt = new Map<string, number>();
  const errors = new Map<string, SampleError>();
  let identifying: Promise<unknown> | undefined;
  const identify = async (url: string, deadlineAt: number) => {
    triedAt.set(url, performance.now());
    try {
      const { set } = await scraper.scrape(url, getRemainingMs(deadlineAt));
      const owner = findPageMemberId(set);
      owners.set(url, owner);
      if (owner !== undefined) errors.delete(url);
      else errors.set(url, { kind: 'parse', text: 'the page does not identify its member' });
    } catch (error) {
      errors.set(url, toSampleError(error));
    }
  };
  const isOnHosts = (url: string, hosts: ReadonlySet<string>) => hosts.has(new URL(url).hostname);
  return {
    identify: async (deadlineAt: number, { retryNow = false } = {}) => {
      const isDue = (url: string) => performance.now() - (triedAt.get(url) ?? Number.NEGATIVE_INFINITY) > retryMs;
      const due = urls.filter((url) => !owners.has(url) && (retryNow || isDue(url)));
      identifying = Promise.all(due.map((url) => identify(url, deadlineAt)));
      await identifying;
    },
    waitForIdentification: () => identifying,
    listIdentified: () => [...owners].flatMap(([url, id]) => (id === undefined ? [] : [{ url, id }])),
    listFailed: (): EndpointSample[] => [...errors].map(([endpoint, error]) => ({ endpoint, error })),
    describeUnused: (members: readonly MemberSample[]) =>
      urls.flatMap((url) => {
        if (members.some((member) => isAccountedFor(member, url))) return [];
        const reason = errors.get(url)?.text ?? explainUnused(owners.get(url), members);
        return reason === undefined ? [] : [`metrics URL ${url} is not used: ${reason}`];
      }),
    listForMember: (id: string, hosts: ReadonlySet<string>) =>
      urls.filter((url) => {
        const owner = owners.get(url);
        return owner === undefined ? owners.has(url) && isOnHosts(url, hosts) : owner === id;
      }),
    listLikeFirst: (endpoint: string) => {
      const first = urls.find((url) => owners.get(url) !== undefined);
      if (first === undefined) return [];
      const url = new URL(first);
      url.hostname = new URL(endpoint).hostname;
      return urls.includes(url.href) ? [] : [url.href];
    },
    listUnread: (hosts: ReadonlySet<string>) => urls.filter((url) => !owners.has(url) && isOnHosts(url, hosts)),
  };
}

/** Whether the member uses the URL, or its errors already explain why not. */
function isAccountedFor(member: MemberSample, url: string): boolean {
  const { status, endpoint, metrics, metricsError } = member;
  if (metrics?.from === url || metricsError?.attempts?.some((attempt) => attempt.url === url)) return true;
  const isUnreachable = status === undefined;
  return isUnreachable && collectMemberHosts(member, endpoint === '' ? [] : [endpoint]).has(new URL(url).hostname);
}

/** Returns undefined if the reason is not known yet. */
function explainUnused(owner: string | undefined, members: readonly MemberSample[]): string | undefined {
  if (owner === undefined) return undefined;
  const member = members.find(({ id }) => id === owner);
  if (member === undefined) return `it belongs to member ${owner}, which is not queried`;
  const { name, metrics } = member;
  // A peer daemon is only a temporary fallback.
  return metrics && !metrics.relay ? `the metrics of ${name || owner} are read from ${metrics.from}` : undefined;
}

/** Defaults the path to `/metrics`. */
export function toMetricsUrl(url: string): string {
  const parsed = new URL(url);
  if (parsed.pathname === '/') parsed.pathname = '/metrics';
  return parsed.href;
}

export const listDefaultMetricsUrls = (endpoint: string): readonly string[] => [
  toMetricsUrl(endpoint),
  `http://${new URL(endpoint).hostname}:2381/metrics`,
];
