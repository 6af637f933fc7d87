// Merged into src/report/check-text.ts
export * from './check-text.ts';
