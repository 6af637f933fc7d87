// Merged into src/collector/write-log/write-log.ts
export * from './write-log.ts';
