// Merged into src/report/files/inspect-report.ts
export * from './inspect-report.ts';
