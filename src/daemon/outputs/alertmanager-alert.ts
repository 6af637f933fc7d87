// Merged into src/daemon/outputs/alertmanager.ts
export * from './alertmanager.ts';
