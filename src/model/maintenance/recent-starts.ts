// Merged into src/model/maintenance/voter-problems.ts
export * from './voter-problems.ts';
