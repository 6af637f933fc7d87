// Merged into src/report/action-report.ts
export * from './action-report.ts';
