// Merged into src/model/sample/access.ts
export * from './access.ts';
