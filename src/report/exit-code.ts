// Merged into src/report/format.ts
export * from './format.ts';
