// Merged into src/report/check-report.ts
export * from './check-report.ts';
