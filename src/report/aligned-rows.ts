// Merged into src/report/paragraph.ts
export * from './paragraph.ts';
