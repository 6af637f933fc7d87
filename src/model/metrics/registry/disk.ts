// Merged into src/model/metrics/registry/database.ts
export * from './database.ts';
