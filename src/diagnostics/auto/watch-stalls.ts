// Merged into src/diagnostics/auto/watch-exits.ts
export * from './watch-exits.ts';
