// Merged into src/collector/discovery/host-files.ts
export * from './host-files.ts';
