// Merged into src/cli/commands/discover.ts
export * from './discover.ts';
