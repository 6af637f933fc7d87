// Merged into src/model/sample/sample.ts
export * from './sample.ts';
