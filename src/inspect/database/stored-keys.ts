// Merged into src/inspect/database/read-database.ts
export * from './read-database.ts';
