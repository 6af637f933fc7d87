// Merged into src/inspect/entries/search-log.ts
export * from './search-log.ts';
