// Merged into src/diagnostics/server-log/ending.ts
export * from './ending.ts';
