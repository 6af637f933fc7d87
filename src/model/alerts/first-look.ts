// Merged into src/model/alerts/alerts.ts
export * from './alerts.ts';
