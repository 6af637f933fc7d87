// Merged into src/diagnostics/perf/load.ts
export * from './load.ts';
