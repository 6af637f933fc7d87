// Merged into src/model/causes/partition.ts
export * from './partition.ts';
