// Merged into src/actions/steps/end-alarm.ts
export * from './end-alarm.ts';
