// Merged into src/report/files/database-text.ts
export * from './database-text.ts';
