// Merged into src/cli/run/batch.ts
export * from './batch.ts';
