// Merged into src/cli/run/top.ts
export * from './top.ts';
