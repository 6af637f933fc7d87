// Merged into src/model/causes/unusual-load.ts
export * from './unusual-load.ts';
