// Merged into src/model/causes/lease-leak.ts
export * from './lease-leak.ts';
