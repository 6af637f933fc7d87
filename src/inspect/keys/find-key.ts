// Merged into src/inspect/keys/open-database.ts
export * from './open-database.ts';
