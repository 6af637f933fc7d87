// Merged into src/model/maintenance/drain-blockers.ts
export * from './drain-blockers.ts';
