// Merged into src/collector/metrics/scrape.ts
export * from './scrape.ts';
