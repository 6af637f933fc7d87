// Merged into src/diagnostics/object/conclusion.ts
export * from './conclusion.ts';
