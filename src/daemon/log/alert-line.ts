// Merged into src/daemon/log/daemon-log.ts
export * from './daemon-log.ts';
