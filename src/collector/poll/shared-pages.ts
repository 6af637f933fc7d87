import { timeLeft } from '../../system/deadline.ts';
import type { Scraper } from '../metrics/scrape.ts';
import { againWhenClosed } from '../wire/another-try.ts';
import { endpointKey } from '../wire/endpoint.ts';
import { serverIdOf } from './given-metrics.ts';

/** So many connections are tried for the page of one member. */
const mostTries = 16;

/** The metrics pages behind an address that leads to several members: each connection is kept for the member whose page it gives. */
export function createSharedPages(openScraper: () => Scraper) {
  const kept = new Map<string, Scraper>();

  const keep = (scraper: Scraper, owner: string) => {
    if (kept.get(owner) === scraper) return;
    if (kept.has(owner)) scraper.drop();
    else kept.set(owner, scraper);
  };

  const scrapeOf =
    (id: string): Scraper['scrape'] =>
    async (url, withinMs, shape) => {
      const until = performance.now() + withinMs;
      for (let tries = 1; ; tries += 1) {
        const scraper = kept.get(id) ?? openScraper();
        const page = await againWhenClosed(() => scraper.scrape(url, timeLeft(until), shape)).catch(
          (error: unknown) => {
            scraper.drop();
            throw error;
          },
        );
        const owner = serverIdOf(page.set) ?? id;
        if (owner !== id && kept.get(id) === scraper) kept.delete(id);
        keep(scraper, owner);
        if (owner === id || tries === mostTries) return page;
      }
    };

  return {
    /** Reads the page of this member at `address`, and all other pages as `usual` does. */
    scraperOf: (id: string, address: string, usual: Scraper): Scraper => ({
      ...usual,
      scrape: (url, ...rest) => (endpointKey(url) === endpointKey(address) ? scrapeOf(id) : usual.scrape)(url, ...rest),
    }),
    /** Closes the connections of members that are no longer known. */
    forget: (isKnown: (id: string) => boolean): void => {
      for (const [id, scraper] of kept) {
        if (isKnown(id)) continue;
        scraper.drop();
        kept.delete(id);
      }
    },
  };
}
