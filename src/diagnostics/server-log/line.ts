// Merged into src/diagnostics/server-log/parse/log-entry.ts
export * from './parse/log-entry.ts';
