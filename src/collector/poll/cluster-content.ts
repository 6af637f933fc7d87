// Merged into src/collector/poll/linearizable-reads.ts
export * from './linearizable-reads.ts';
