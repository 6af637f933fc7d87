// Merged into src/report/table.ts
export * from './table.ts';
