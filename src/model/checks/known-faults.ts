// Merged into src/model/checks/known-faults/data.ts
export * from './known-faults/data.ts';
