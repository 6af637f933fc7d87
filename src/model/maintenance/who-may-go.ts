// Merged into src/model/maintenance/can-drain.ts
export * from './can-drain.ts';
