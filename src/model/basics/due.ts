// Merged into src/model/basics/clock.ts
export * from './clock.ts';
