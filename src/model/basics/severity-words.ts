// Merged into src/model/basics/severity.ts
export * from './severity.ts';
