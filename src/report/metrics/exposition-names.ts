// Merged into src/report/metrics/exposition-members.ts
export * from './exposition-members.ts';
