// Merged into src/model/checks/start-flags.ts
export * from './start-flags.ts';
