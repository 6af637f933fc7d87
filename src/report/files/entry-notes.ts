// Merged into src/report/files/entry-line.ts
export * from './entry-line.ts';
