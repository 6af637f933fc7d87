// Merged into src/model/causes/quorum-lost.ts
export * from './quorum-lost.ts';
