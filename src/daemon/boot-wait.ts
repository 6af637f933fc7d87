// Merged into src/daemon/daemon.ts
export * from './daemon.ts';
