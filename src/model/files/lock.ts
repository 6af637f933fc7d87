// Merged into src/model/files/database.ts
export * from './database.ts';
