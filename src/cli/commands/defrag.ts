// Merged into src/cli/commands/single-actions.ts
export * from './single-actions.ts';
