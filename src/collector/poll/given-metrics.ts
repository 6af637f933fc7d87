import { type MetricSet, seriesOf } from '../../model/sample/metric-set.ts';
import type { EndpointSample, MemberSample, SampleError } from '../../model/sample/sample.ts';
import { timeLeft } from '../../system/deadline.ts';
import type { Scraper } from '../metrics/scrape.ts';
import { sampleError } from '../wire/etcd-error.ts';
import { hostsOf } from '../wire/member-addresses.ts';

export type GivenMetrics = ReturnType<typeof createGivenMetrics>;

/** The metrics URLs that a person gave. The page itself says which member it belongs to; the order of the URLs does not matter. */
export function createGivenMetrics(urls: readonly string[], scraper: Scraper) {
  const owners = new Map<string, string | undefined>();
  const triedAt = new Map<string, number>();
  const errors = new Map<string, SampleError>();
  const identify = async (url: string, deadlineAt: number) => {
    triedAt.set(url, performance.now());
    try {
      const { set } = await scraper.scrape(url, timeLeft(deadlineAt));
      const owner = serverIdOf(set);
      owners.set(url, owner);
      if (owner !== undefined) errors.delete(url);
      else errors.set(url, { kind: 'parse', text: 'the page does not identify its member' });
    } catch (error) {
      errors.set(url, sampleError(error));
    }
  };
  const isOn = (url: string, hosts: ReadonlySet<string>) => hosts.has(new URL(url).hostname);
  return {
    /** Reads the pages whose member is unknown. One that failed is tried again after 30 seconds, or at once with `retryNow`. */
    identify: async (deadlineAt: number, retryNow: boolean) => {
      const isDue = (url: string) => performance.now() - (triedAt.get(url) ?? Number.NEGATIVE_INFINITY) > retryMs;
      const due = urls.filter((url) => !owners.has(url) && (retryNow || isDue(url)));
      await Promise.all(due.map((url) => identify(url, deadlineAt)));
    },
    /** The URLs whose page names its member. */
    identified: () => [...owners].flatMap(([url, id]) => (id === undefined ? [] : [{ url, id }])),
    /** The URLs whose member is unknown, and why. */
    failed: (): EndpointSample[] => [...errors].map(([endpoint, error]) => ({ endpoint, error })),
    /** One sentence for each URL that is not used for these members, with the reason. */
    unused: (members: readonly MemberSample[]) =>
      urls.flatMap((url) => {
        if (members.some((member) => isAccountedFor(member, url))) return [];
        const why = errors.get(url)?.text ?? whyUnused(owners.get(url), members);
        return why === undefined ? [] : [`metrics URL ${url} is not used: ${why}`];
      }),
    /** The URLs of this member. On its hosts also those whose page does not name a member. */
    urlsOf: (id: string, hosts: ReadonlySet<string>) =>
      urls.filter((url) => {
        const owner = owners.get(url);
        return owner === undefined ? owners.has(url) && isOn(url, hosts) : owner === id;
      }),
    /** The URLs on these hosts that could not be read so far. They may still work later. */
    unreadOn: (hosts: ReadonlySet<string>) => urls.filter((url) => !owners.has(url) && isOn(url, hosts)),
  };
}

/** Whether the URL is used for this member, or the errors of the member already say why it is not. */
function isAccountedFor(member: MemberSample, url: string): boolean {
  const { status, endpoint, metrics, metricsError } = member;
  if (metrics?.from === url || metricsError?.attempts?.some((attempt) => attempt.url === url)) return true;
  const isSilent = status === undefined;
  return isSilent && hostsOf(member, endpoint === '' ? [] : [endpoint]).has(new URL(url).hostname);
}

/** Why the page of this member is not used; undefined when there is no reason yet. */
function whyUnused(owner: string | undefined, members: readonly MemberSample[]): string | undefined {
  if (owner === undefined) return undefined;
  const member = members.find(({ id }) => id === owner);
  if (member === undefined) return `it belongs to member ${owner}, which is not queried`;
  const { name, metrics } = member;
  // Metrics from a daemon are only a temporary replacement.
  return metrics && !metrics.relay ? `the metrics of ${name || owner} are read from ${metrics.from}` : undefined;
}

/** The id of the member that a page belongs to. etcd has it in a label. */
export function serverIdOf(set: MetricSet): string | undefined {
  return seriesOf(set, 'etcd_server_id')[0]?.labels.server_id;
}

/** The URL of a metrics page: with the path `/metrics` when none is given. */
export function metricsPageUrl(url: string): string {
  const parsed = new URL(url);
  if (parsed.pathname === '/') parsed.pathname = '/metrics';
  return parsed.href;
}

/** Where the metrics page of a member usually is that answers at this endpoint. */
export const usualPagesAt = (endpoint: string): readonly string[] => [
  metricsPageUrl(endpoint),
  `http://${new URL(endpoint).hostname}:2381/metrics`,
];

const retryMs = 30_000;
