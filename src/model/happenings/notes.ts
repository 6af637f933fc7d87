// Merged into src/model/happenings/happenings.ts
export * from './happenings.ts';
