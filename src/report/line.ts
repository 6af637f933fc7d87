// Merged into src/report/formats.ts
export * from './formats.ts';
