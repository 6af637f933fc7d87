// Merged into src/cli/options/settings.ts
export * from './settings.ts';
