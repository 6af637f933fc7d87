// Merged into src/diagnostics/backup/settings.ts
export * from './settings.ts';
