// Merged into src/model/sample/peer-port-sample.ts
export * from './peer-port-sample.ts';
