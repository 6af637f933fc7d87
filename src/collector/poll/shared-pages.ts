import type { Scraper } from '../../etcd/metrics/scrape.ts';
import { toEndpointKey } from '../../etcd/transport/endpoint.ts';
import { retryOnReset } from '../../etcd/transport/etcd-error.ts';
import { findPageMemberId } from '../../model/sample/metric-set.ts';
import { getRemainingMs } from '../../system/deadline.ts';

const maxScrapeAttempts = 16;

/** Scrapes through a shared address, pinning each connection to the member whose page it returns. */
export function createSharedPages(openScraper: () => Scraper) {
  const pinned = new Map<string, Scraper>();

  const pin = (scraper: Scraper, owner: string) => {
    if (pinned.get(owner) === scraper) return;
    if (pinned.has(owner)) scraper.drop();
    else pinned.set(owner, scraper);
  };

  const createScrape =
    (id: string): Scraper['scrape'] =>
    async (url, timeoutMs, shape) => {
      const deadlineAt = performance.now() + timeoutMs;
      for (let attempt = 1; ; attempt += 1) {
        const scraper = pinned.get(id) ?? openScraper();
        const scrape = () => scraper.scrape(url, getRemainingMs(deadlineAt), shape);
        const page = await retryOnReset(scrape).catch((error: unknown) => {
          scraper.drop();
          throw error;
        });
        const owner = findPageMemberId(page.set) ?? id;
        if (owner !== id && pinned.get(id) === scraper) pinned.delete(id);
        pin(scraper, owner);
        if (owner === id || attempt === maxScrapeAttempts) return page;
      }
    };

  return {
    /** Returns a scraper that reads this member's page at `address`, and uses `fallback` for other URLs. */
    createScraper: (id: string, address: string, fallback: Scraper): Scraper => ({
      ...fallback,
      scrape: (url, ...rest) =>
        (toEndpointKey(url) === toEndpointKey(address) ? createScrape(id) : fallback.scrape)(url, ...rest),
    }),
    retain: (isKnown: (id: string) => boolean): void => {
      for (const [id, scraper] of pinned) {
        if (isKnown(id)) continue;
        scraper.drop();
        pinned.delete(id);
      }
    },
  };
}
