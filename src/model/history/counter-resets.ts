// Merged into src/model/history/restart-detector.ts
export * from './restart-detector.ts';
