// Merged into src/inspect/entries/log-marks.ts
export * from './log-marks.ts';
