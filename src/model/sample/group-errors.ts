// Merged into src/model/sample/refusal.ts
export * from './refusal.ts';
