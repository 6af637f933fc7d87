// Merged into src/model/happenings/loads.ts
export * from './loads.ts';
