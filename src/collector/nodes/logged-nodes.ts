// Merged into src/collector/nodes/read-schedule.ts
export * from './read-schedule.ts';
