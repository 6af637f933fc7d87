// Merged into src/cli/options/typed-text.ts
export * from './typed-text.ts';
