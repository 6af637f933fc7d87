// Merged into src/model/causes/causes.ts
export * from './causes.ts';
