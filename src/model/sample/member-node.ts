// Merged into src/model/sample/control-plane-sample.ts
export * from './control-plane-sample.ts';
