// Merged into src/model/files/judge.ts
export * from './judge.ts';
