// Merged into src/model/summary/states.ts
export * from './states.ts';
