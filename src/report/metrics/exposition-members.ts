// Merged into src/report/metrics/exposition-view.ts
export * from './exposition-view.ts';
