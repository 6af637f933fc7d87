// Merged into src/model/causes/burst.ts
export * from './burst.ts';
