// Merged into src/model/causes/database-size.ts
export * from './database-size.ts';
