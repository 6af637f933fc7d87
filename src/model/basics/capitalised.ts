// Merged into src/model/basics/did-you-mean.ts
export * from './did-you-mean.ts';
