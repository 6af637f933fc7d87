// Merged into src/cli/commands/diagnose.ts
export * from './diagnose.ts';
