// Merged into src/model/metrics/histogram-window.ts
export * from './histogram-window.ts';
