// Merged into src/model/metrics/read-metric.ts
export * from './read-metric.ts';
