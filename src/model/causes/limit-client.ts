// Merged into src/model/causes/who-writes.ts
export * from './who-writes.ts';
