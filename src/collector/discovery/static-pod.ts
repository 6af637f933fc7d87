// Merged into src/collector/discovery/container-run.ts
export * from './container-run.ts';
