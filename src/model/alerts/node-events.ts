// Merged into src/model/alerts/event-log.ts
export * from './event-log.ts';
