// Merged into src/report/period/period-report.ts
export * from './period-report.ts';
