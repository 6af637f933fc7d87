// Merged into src/diagnostics/server-log/api-server.ts
export * from './api-server.ts';
