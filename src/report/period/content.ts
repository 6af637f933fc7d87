// Merged into src/report/period/sections.ts
export * from './sections.ts';
