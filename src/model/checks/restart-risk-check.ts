// Merged into src/model/checks/restart-risks.ts
export * from './restart-risks.ts';
