// Merged into src/diagnostics/object/json.ts
export * from './json.ts';
