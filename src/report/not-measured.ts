// Merged into src/report/check-results.ts
export * from './check-results.ts';
