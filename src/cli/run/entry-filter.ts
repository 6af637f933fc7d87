// Merged into src/cli/run/entries.ts
export * from './entries.ts';
