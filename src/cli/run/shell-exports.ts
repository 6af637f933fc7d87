// Merged into src/cli/run/env.ts
export * from './env.ts';
