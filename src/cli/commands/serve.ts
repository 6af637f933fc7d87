// Merged into src/cli/commands/top.ts
export * from './top.ts';
