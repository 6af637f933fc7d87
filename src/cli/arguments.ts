// Merged into src/cli/command-line.ts
export * from './command-line.ts';
