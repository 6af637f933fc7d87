// Merged into src/daemon/run.ts
export * from './run.ts';
