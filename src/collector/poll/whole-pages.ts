import type { Declarations } from '../../model/metrics/families.ts';
import type { Shape } from '../../model/sample/metric-set.ts';
import type { ClusterSample, MemberSample } from '../../model/sample/sample.ts';
import { createScraper } from '../metrics/scrape.ts';
import type { Connection } from '../wire/connection.ts';
import { byUrlWithoutSecrets } from '../wire/endpoint.ts';
import { openTlsStore } from '../wire/tls-store.ts';
import { metricsPageUrl, serverIdOf } from './given-metrics.ts';

/** A sample with all metric families. The members in `partialIds` keep only the families that they had. */
type FullPages = {
  readonly sample: ClusterSample;
  readonly declared: Declarations;
  readonly partly: readonly string[];
};

/** Returns a function that scrapes a sample's pages again with all families. The signal closes its connections. */
export function openWholePages(connection: Connection, signal: AbortSignal) {
  const { dialTimeoutMs, commandTimeoutMs } = connection;
  const urls = byUrlWithoutSecrets(connection.metricsUrls.map(metricsPageUrl));
  const scraper = createScraper({ tls: openTlsStore(connection.tls), dialTimeoutMs, wanted: new Set(), urls, signal });
  signal.addEventListener('abort', scraper.drop);
  const shapes = new Map<string, Shape>();

  async function scrapeMember({ id, metrics }: MemberSample) {
    // A page that a daemon relays is not directly reachable.
    if (metrics === undefined || metrics.relay !== undefined) return undefined;
    const page = await scraper.scrapeAll(metrics.from, commandTimeoutMs, shapes.get(id)).catch(() => undefined);
    // A shared address can return another member's page.
    if (page && (serverIdOf(page.set) ?? id) !== id) return undefined;
    if (page) shapes.set(id, page.set.shape);
    return page && { declared: page.declared, metrics: { ...metrics, set: page.set, mono: performance.now() } };
  }

  return async (sample: ClusterSample): Promise<FullPages> => {
    const pages = await Promise.all(sample.members.map(scrapeMember));
    const members = sample.members.map((member, i) => ({ ...member, metrics: pages[i]?.metrics ?? member.metrics }));
    return {
      sample: { ...sample, members },
      declared: new Map(pages.flatMap((page) => [...(page?.declared ?? [])])),
      partly: members.flatMap(({ id, metrics }, i) => (metrics && !pages[i] ? [id] : [])),
    };
  };
}
