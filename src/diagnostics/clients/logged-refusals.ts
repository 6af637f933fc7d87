// Merged into src/diagnostics/clients/refusal-words.ts
export * from './refusal-words.ts';
