// Merged into src/cli/run/keys.ts
export * from './keys.ts';
