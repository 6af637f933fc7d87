// Merged into src/model/checks/endpoints.ts
export * from './endpoints.ts';
