// Merged into src/cli/process/version.ts
export * from './version.ts';
