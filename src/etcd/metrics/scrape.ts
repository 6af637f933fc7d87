import type { FamilyDeclarations } from '../../model/metrics/families.ts';
import type { MetricSet, PageShape } from '../../model/sample/metric-set.ts';
import { releasePage } from '../transport/page-buffers.ts';
import { createHttpPageReader, type FetchedPage, type HttpPageOptions } from '../transport/page-reader.ts';
import { parseMetrics } from './parse-metrics.ts';

/** The calls that a poll needs. */
export type Scraper = Pick<PageScraper, 'scrape' | 'drop'>;

type ScraperOptions = Pick<HttpPageOptions, 'tls' | 'dialTimeoutMs' | 'signal'> & {
  readonly families: ReadonlySet<string>;
  /** Maps redacted URLs to the real ones. Only the redacted form reaches `scrape`, samples and errors. */
  readonly urls?: ReadonlyMap<string, URL> | undefined;
};

/** Reads metrics pages over connections that stay open between reads. */
type PageScraper = {
  /** The deadline covers the whole response. Rejects with an EtcdError. */
  readonly scrape: (from: string, deadlineMs: number, previous?: PageShape) => Promise<ScrapedPage>;
  /** Like `scrape`, but parses every family that the page declares. */
  readonly scrapeAll: (
    from: string,
    deadlineMs: number,
    previous?: PageShape,
  ) => Promise<{ declared: FamilyDeclarations; set: MetricSet }>;
  /** Reads any other page of the server over the same connection. */
  readonly readText: (from: string, deadlineMs: number) => Promise<string>;
  readonly drop: () => void;
};

type ScrapedPage = Omit<FetchedPage, 'body'> & {
  readonly from: string;
  readonly bytes: number;
  readonly set: MetricSet;
};

export function createScraper({ families, urls, ...options }: ScraperOptions): PageScraper {
  const headers = { accept: 'text/plain;version=0.0.4' };
  const pages = createHttpPageReader({ ...options, label: 'metrics page', maxMiB: 16, headers: () => headers });
  const read = (from: string, deadlineMs: number) => pages.read(urls?.get(from) ?? new URL(from), deadlineMs);
  return {
    scrape: async (from: string, deadlineMs: number, previous?: PageShape | undefined) => {
      const { body, ...page } = await read(from, deadlineMs);
      const set = parseMetrics(body, families, previous);
      releasePage(body);
      return { from, bytes: body.length, ...page, set };
    },
    scrapeAll: async (from: string, deadlineMs: number, previous?: PageShape | undefined) => {
      const { body } = await read(from, deadlineMs);
      const declared = parseDeclarations(body);
      const set = parseMetrics(body, new Set(declared.keys()), previous);
      releasePage(body);
      return { declared, set };
    },
    readText: async (from: string, deadlineMs: number) => {
      const { body } = await read(from, deadlineMs);
      const text = body.toString();
      releasePage(body);
      return text;
    },
    drop: pages.drop,
  };
}

export function parseDeclarations(page: Buffer): FamilyDeclarations {
  const declared = new Map<string, Record<string, string>>();
  const comments = page.toString().matchAll(/^# (HELP|TYPE) ([\w:]+) ?(.{0,500})/gm);
  for (const [, keyword = '', name = '', text = ''] of comments)
    declared.getOrInsertComputed(name, (): Record<string, string> => ({}))[keyword.toLowerCase()] = text.trim();
  return declared;
}
