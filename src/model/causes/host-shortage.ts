// Merged into src/model/causes/shortage.ts
export * from './shortage.ts';
