// Merged into src/report/period/timeline.ts
export * from './timeline.ts';
