// Merged into src/model/checks/metric-levels.ts
export * from './metric-levels.ts';
