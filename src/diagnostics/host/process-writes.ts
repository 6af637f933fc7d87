// Merged into src/diagnostics/host/disk-writers.ts
export * from './disk-writers.ts';
