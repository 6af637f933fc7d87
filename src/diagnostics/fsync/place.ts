// Merged into src/diagnostics/fsync/probe.ts
export * from './probe.ts';
