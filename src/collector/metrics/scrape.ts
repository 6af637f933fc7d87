import type { Shape } from '../../model/sample/metric-set.ts';
import { createPageReader, type PageReaderOptions } from '../wire/page-reader.ts';
import { releasePage } from '../wire/page-room.ts';
import { declarationsOf } from './declarations.ts';
import { parseMetrics } from './parse-metrics.ts';

/** Reads metrics pages over connections that stay open between reads. */
export type Scraper = Omit<ReturnType<typeof createScraper>, 'scrapeAll' | 'text'>;

type ScraperOptions = Pick<PageReaderOptions, 'tls' | 'dialTimeoutMs' | 'signal'> & {
  readonly wanted: ReadonlySet<string>;
  /** The URLs by their text without secrets: `scrape` gets the text, and only the text gets into samples and errors. */
  readonly urls?: ReadonlyMap<string, URL> | undefined;
};

export function createScraper({ wanted, urls, ...options }: ScraperOptions) {
  const headers = { accept: 'text/plain;version=0.0.4' };
  const pages = createPageReader({ ...options, what: 'metrics page', maxMiB: 16, headers: () => headers });
  const read = (from: string, deadlineMs: number) => pages.read(urls?.get(from) ?? new URL(from), deadlineMs);
  return {
    /** The metrics page at `url`, whole within `deadlineMs`. Rejects with an EtcdError. */
    scrape: async (from: string, deadlineMs: number, previous?: Shape | undefined) => {
      const { body, ...page } = await read(from, deadlineMs);
      const set = parseMetrics(body, wanted, previous);
      releasePage(body);
      return { from, bytes: body.length, ...page, set };
    },
    /** The same with every family that the page declares. */
    scrapeAll: async (from: string, deadlineMs: number, previous?: Shape | undefined) => {
      const { body } = await read(from, deadlineMs);
      const declared = declarationsOf(body);
      const set = parseMetrics(body, new Set(declared.keys()), previous);
      releasePage(body);
      return { declared, set };
    },
    /** Another page of the same server, over the same connection. */
    text: async (from: string, deadlineMs: number) => {
      const { body } = await read(from, deadlineMs);
      const text = body.toString();
      releasePage(body);
      return text;
    },
    /** Closes the connections. The next read opens a new one, with the TLS files as they are then. */
    drop: pages.drop,
  };
}
