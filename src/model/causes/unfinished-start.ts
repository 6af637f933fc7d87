// Merged into src/model/causes/logged-exit.ts
export * from './logged-exit.ts';
