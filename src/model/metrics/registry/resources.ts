// Merged into src/model/metrics/registry/process.ts
export * from './process.ts';
