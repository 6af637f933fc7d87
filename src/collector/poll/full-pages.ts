import { createScraper } from '../../etcd/metrics/scrape.ts';
import type { Connection } from '../../etcd/transport/connection.ts';
import { indexByRedactedUrl } from '../../etcd/transport/endpoint.ts';
import { openTlsStore } from '../../etcd/transport/tls-store.ts';
import type { FamilyDeclarations } from '../../model/metrics/families.ts';
import { findPageMemberId, type PageShape } from '../../model/sample/metric-set.ts';
import type { ClusterSample, MemberSample } from '../../model/sample/sample.ts';
import { toMetricsUrl } from './metrics-urls.ts';

/** A sample with all metric families. The members in `partialIds` keep only the families that they had. */
type FullPages = {
  readonly sample: ClusterSample;
  readonly declared: FamilyDeclarations;
  readonly partialIds: readonly string[];
};

/** Returns a function that scrapes a sample's pages again with all families. The signal closes its connections. */
export function openFullPageReader(connection: Connection, signal: AbortSignal) {
  const { dialTimeoutMs, commandTimeoutMs } = connection;
  const urls = indexByRedactedUrl(connection.metricsUrls.map(toMetricsUrl));
  const tls = openTlsStore(connection.tls);
  const scraper = createScraper({ tls, dialTimeoutMs, families: new Set(), urls, signal });
  signal.addEventListener('abort', scraper.drop);
  const shapes = new Map<string, PageShape>();

  async function scrapeMember({ id, metrics }: MemberSample) {
    // A relayed page is not directly reachable.
    if (metrics === undefined || metrics.relay !== undefined) return undefined;
    const page = await scraper.scrapeAll(metrics.from, commandTimeoutMs, shapes.get(id)).catch(() => undefined);
    // A shared address can return another member's page.
    if (page && (findPageMemberId(page.set) ?? id) !== id) return undefined;
    if (page) shapes.set(id, page.set.shape);
    return page && { declared: page.declared, metrics: { ...metrics, set: page.set, mono: performance.now() } };
  }

  return async (sample: ClusterSample): Promise<FullPages> => {
    const pages = await Promise.all(sample.members.map(scrapeMember));
    const members = sample.members.map((member, i) => ({ ...member, metrics: pages[i]?.metrics ?? member.metrics }));
    return {
      sample: { ...sample, members },
      declared: new Map(pages.flatMap((page) => [...(page?.declared ?? [])])),
      partialIds: members.flatMap(({ id, metrics }, i) => (metrics && !pages[i] ? [id] : [])),
    };
  };
}
