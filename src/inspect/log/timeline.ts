// Merged into src/inspect/log/log-totals.ts
export * from './log-totals.ts';
