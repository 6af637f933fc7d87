// Merged into src/model/checks/voters.ts
export * from './voters.ts';
