// Merged into src/model/view/writes.ts
export * from './writes.ts';
