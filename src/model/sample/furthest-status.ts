// Merged into src/model/sample/reported-leader.ts
export * from './reported-leader.ts';
