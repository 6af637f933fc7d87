// Merged into src/collector/host/kernel-files.ts
export * from './kernel-files.ts';
