// Merged into src/collector/write-log/wal-segment.ts
export * from './wal-segment.ts';
