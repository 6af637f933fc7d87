// Merged into src/model/checks/quorum.ts
export * from './quorum.ts';
