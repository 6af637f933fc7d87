// Merged into src/daemon/log/line-queue.ts
export * from './line-queue.ts';
