// Merged into src/cli/options/thresholds.ts
export * from './thresholds.ts';
