// Merged into src/cli/options/config-schema.ts
export * from './config-schema.ts';
