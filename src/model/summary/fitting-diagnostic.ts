// Merged into src/model/summary/problems.ts
export * from './problems.ts';
