// Merged into src/cli/options/connection-plan.ts
export * from './connection-plan.ts';
