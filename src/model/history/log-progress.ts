// Merged into src/model/history/writes-pause.ts
export * from './writes-pause.ts';
