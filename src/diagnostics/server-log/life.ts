// Merged into src/diagnostics/server-log/evidence.ts
export * from './evidence.ts';
