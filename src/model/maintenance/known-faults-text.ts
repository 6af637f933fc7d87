// Merged into src/model/maintenance/upgrade-advice.ts
export * from './upgrade-advice.ts';
