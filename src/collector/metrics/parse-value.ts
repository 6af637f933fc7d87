// Merged into src/collector/metrics/find-series.ts
export * from './find-series.ts';
