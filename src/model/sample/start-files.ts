// Merged into src/model/sample/host-sample.ts
export * from './host-sample.ts';
