// Merged into src/diagnostics/server-log/parse/unwrap.ts
export * from './unwrap.ts';
