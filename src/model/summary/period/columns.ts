// Merged into src/model/summary/period/period.ts
export * from './period.ts';
