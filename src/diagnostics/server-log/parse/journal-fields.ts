// Merged into src/diagnostics/server-log/parse/layout.ts
export * from './layout.ts';
