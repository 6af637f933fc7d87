// Merged into src/cli/options/parsers.ts
export * from './parsers.ts';
