// Merged into src/model/happenings/words.ts
export * from './words.ts';
