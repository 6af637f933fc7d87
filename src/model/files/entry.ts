// Merged into src/model/files/log.ts
export * from './log.ts';
