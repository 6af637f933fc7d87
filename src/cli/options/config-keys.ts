// Merged into src/cli/options/config-values.ts
export * from './config-values.ts';
