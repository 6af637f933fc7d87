import type { Declarations } from '../../model/metrics/families.ts';
import type { Shape } from '../../model/sample/metric-set.ts';
import type { ClusterSample, MemberSample } from '../../model/sample/sample.ts';
import { createScraper } from '../metrics/scrape.ts';
import type { Connection } from '../wire/connection.ts';
import { byUrlWithoutSecrets } from '../wire/endpoint.ts';
import { openTlsStore } from '../wire/tls-store.ts';
import { metricsPageUrl, serverIdOf } from './given-metrics.ts';

/** A sample in which the members have all families of their pages, but for those of `partly`, which keep what they had. */
type WholePages = {
  readonly sample: ClusterSample;
  readonly declared: Declarations;
  readonly partly: readonly string[];
};

/** Returns what reads the pages of a sample once more, with all their families. Its connections end with the signal. */
export function openWholePages(connection: Connection, signal: AbortSignal) {
  const { dialTimeoutMs, commandTimeoutMs } = connection;
  const urls = byUrlWithoutSecrets(connection.metricsUrls.map(metricsPageUrl));
  const scraper = createScraper({ tls: openTlsStore(connection.tls), dialTimeoutMs, wanted: new Set(), urls, signal });
  signal.addEventListener('abort', scraper.drop);
  const shapes = new Map<string, Shape>();

  async function readOne({ id, metrics }: MemberSample) {
    // The page itself cannot be reached where a daemon passes it on.
    if (metrics === undefined || metrics.relay !== undefined) return undefined;
    const whole = await scraper.scrapeAll(metrics.from, commandTimeoutMs, shapes.get(id)).catch(() => undefined);
    // An address that leads to several members may have given the page of another one.
    if (whole && (serverIdOf(whole.set) ?? id) !== id) return undefined;
    if (whole) shapes.set(id, whole.set.shape);
    return whole && { declared: whole.declared, metrics: { ...metrics, set: whole.set, mono: performance.now() } };
  }

  return async (sample: ClusterSample): Promise<WholePages> => {
    const pages = await Promise.all(sample.members.map(readOne));
    const members = sample.members.map((member, at) => ({ ...member, metrics: pages[at]?.metrics ?? member.metrics }));
    return {
      sample: { ...sample, members },
      declared: new Map(pages.flatMap((page) => [...(page?.declared ?? [])])),
      partly: members.flatMap(({ id, metrics }, at) => (metrics && !pages[at] ? [id] : [])),
    };
  };
}
