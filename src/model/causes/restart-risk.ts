// Merged into src/model/causes/restart.ts
export * from './restart.ts';
