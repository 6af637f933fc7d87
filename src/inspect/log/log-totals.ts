// Merged into src/inspect/log/read-log.ts
export * from './read-log.ts';
