// Merged into src/cli/commands/record.ts
export * from './record.ts';
