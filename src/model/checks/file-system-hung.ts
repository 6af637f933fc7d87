// Merged into src/model/checks/disk-space.ts
export * from './disk-space.ts';
