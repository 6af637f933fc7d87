import type { FamilyDeclarations } from '../../model/metrics/families.ts';
import type { PageShape } from '../../model/sample/metric-set.ts';
import { releasePage } from '../transport/page-buffers.ts';
import { createHttpPageReader, type HttpPageOptions } from '../transport/page-reader.ts';
import { parseMetrics } from './parse-metrics.ts';

/** Reads metrics pages over connections that stay open between reads. */
export type Scraper = Pick<ReturnType<typeof createScraper>, 'scrape' | 'drop'>;

type ScraperOptions = Pick<HttpPageOptions, 'tls' | 'dialTimeoutMs' | 'signal'> & {
  readonly families: ReadonlySet<string>;
  /** Maps redacted URLs to the real ones. Only the redacted form reaches `scrape`, samples and errors. */
  readonly urls?: ReadonlyMap<string, URL> | undefined;
};

export function createScraper({ families, urls, ...options }: ScraperOptions) {
  const headers = { accept: 'text/plain;version=0.0.4' };
  const pages = createHttpPageReader({ ...options, label: 'metrics page', maxMiB: 16, headers: () => headers });
  const read = (from: string, deadlineMs: number) => pages.read(urls?.get(from) ?? new URL(from), deadlineMs);
  return {
    /** The deadline covers the whole response. Rejects with an EtcdError. */
    scrape: async (from: string, deadlineMs: number, previous?: PageShape | undefined) => {
      const { body, ...page } = await read(from, deadlineMs);
      const set = parseMetrics(body, families, previous);
      releasePage(body);
      return { from, bytes: body.length, ...page, set };
    },
    /** Like `scrape`, but parses every family that the page declares. */
    scrapeAll: async (from: string, deadlineMs: number, previous?: PageShape | undefined) => {
      const { body } = await read(from, deadlineMs);
      const declared = parseDeclarations(body);
      const set = parseMetrics(body, new Set(declared.keys()), previous);
      releasePage(body);
      return { declared, set };
    },
    /** Reads any other page of the server over the same connection. */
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
