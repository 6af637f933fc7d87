// Merged into src/model/files/inspected.ts
export * from './inspected.ts';
